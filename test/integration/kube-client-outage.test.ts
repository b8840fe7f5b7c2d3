import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { ReflectorNotification } from '../../src/adapters/controller-runtime/cache/list-watch.ts';
import type { CacheChange, CachedObject } from '../../src/adapters/controller-runtime/cache/object-store.ts';
import { createReflector, type Reflector } from '../../src/adapters/controller-runtime/cache/reflector.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import type { AnyLiveObject } from '../support/any-object.ts';
import { seededRandom } from '../support/test-seed.ts';
import {
  aConfigMap,
  backingEtcdOf,
  CONFIG_MAP,
  type ObjectApi,
  setUpRealServer,
} from './kube-client-fixture.ts';

const real = setUpRealServer();

/** A reflector of the ConfigMaps in a namespace, and a mirror that is built only from its change callbacks. */
type Followed = {
  readonly reflector: Reflector<string>;
  readonly mirror: ReadonlyMap<string, string>;
  readonly news: readonly ReflectorNotification[];
  /** Resolves when `holds` returns true. It is evaluated after each change. */
  readonly until: (holds: () => boolean) => Promise<void>;
};

function follow(t: TestContext, api: ObjectApi, namespace: string): Followed {
  const mirror = new Map<string, string>();
  const notifications: ReflectorNotification[] = [];
  let wake = (): void => {};
  const reflector = createReflector<string>({
    reader: api,
    type: CONFIG_MAP,
    namespaces: [namespace],
    transform: (object) => object.metadata.resourceVersion,
    onChange: (change) => {
      applyChange(change);
      wake();
    },
    onNotification: (each) => {
      notifications.push(each);
      wake();
    },
    clock: systemClock,
    random: seededRandom,
  });
  const stop = new AbortController();
  const ended = reflector.run(stop.signal);
  t.after(() => {
    stop.abort();
    return ended;
  });
  return {
    reflector,
    mirror,
    news: notifications,
    until: async (holds) => {
      while (!holds()) {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    },
  };

  function applyChange(change: CacheChange<string>): void {
    const known = mirror.get(change.key);
    assert.equal(known, change.kind === 'added' ? undefined : textOf(change.old), 'no change was skipped');
    if (change.kind === 'removed') {
      mirror.delete(change.key);
    } else {
      mirror.set(change.key, textOf(change.now));
    }
  }
}

const textOf = ({ uid, resourceVersion }: Pick<CachedObject<string>, 'uid' | 'resourceVersion'>): string =>
  `${uid} ${resourceVersion}`;

async function listed(t: TestContext, api: ObjectApi, namespace: string): Promise<Map<string, string>> {
  const page = await api.list(CONFIG_MAP, { namespace, limit: 500 }, t.signal);
  assert.ok(page.kind === 'done' && page.value.continueToken === undefined, JSON.stringify(page));
  const entry = ({ metadata }: AnyLiveObject): [string, string] => [
    `${namespace}/${metadata.name}`,
    textOf(metadata),
  ];
  return new Map(page.value.items.map(entry));
}

/** Creates, updates, deletes and re-creates a few ConfigMaps until `signal` aborts. */
async function churn(api: ObjectApi, namespace: string, signal: AbortSignal): Promise<number> {
  let done = 0;
  for (let round = 0; !signal.aborted; round++) {
    const name = `map-${Math.floor(seededRandom() * 12)}`;
    const outcome =
      seededRandom() < 0.4
        ? await api.remove(CONFIG_MAP, { namespace, name }, {}, signal)
        : await api.apply(CONFIG_MAP, aConfigMap(namespace, name, { round: String(round) }), signal);
    done += outcome.kind === 'done' ? 1 : 0;
    // Requests to a stopped API server fail immediately. Wait longer, to leave CPU for its restart.
    await delay(outcome.kind === 'unknown' ? 100 : 1);
  }
  return done;
}

describe('a reflector on a real API server', () => {
  it('loses no change while the API server is killed and comes back, twice', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const { reflector, mirror, until, news: notifications } = follow(t, await real.api(t), namespace);
    const stop = new AbortController();
    const churning = churn(api, namespace, stop.signal);
    for (let outage = 0; outage < 2; outage++) {
      const before = mirror.size;
      await until(() => mirror.size !== before);
      await real.server().stop('SIGKILL');
      await until(() => notifications.at(-1)?.kind === 'failed');
      await real.server().start(t.signal);
    }
    stop.abort();
    assert.ok((await churning) > 0);
    const expected = await listed(t, api, namespace);
    await until(() => sameEntries(mirror, expected));
    assert.deepEqual(new Map(reflector.all().map((cached) => [cached.key, textOf(cached)])), expected);
  });

  it('catches up on changes after its resource version was compacted', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    for (const name of ['stays', 'vanishes']) {
      const made = await api.apply(CONFIG_MAP, aConfigMap(namespace, name), t.signal);
      assert.equal(made.kind, 'done');
    }
    const { mirror, until, news: notifications } = follow(t, await real.api(t), namespace);
    await until(() => mirror.size === 2);
    const [point = ''] = [...(await listed(t, api, namespace)).values()].map((text) => text.split(' ')[1]);
    const etcd = await backingEtcdOf(real.server());
    await real.server().stop('SIGKILL');
    await etcd.removeKey(`/registry/configmaps/${namespace}/vanishes`);
    await etcd.compact();
    await real.server().start(t.signal);
    await until(() => mirror.size === 1);
    assert.deepEqual([...mirror.keys()], [`${namespace}/stays`]);
    // The reflector listed again, either because the watch returned "gone" or because of repeated failures.
    assert.equal(await endOfWatchFrom(api, namespace, point, t.signal), 'gone');
    assert.ok(notifications.some((each) => each.kind === 'listed' && each.corrections === 1));
  });
});

async function endOfWatchFrom(
  api: ObjectApi,
  namespace: string,
  resourceVersion: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const query = { namespace, resourceVersion, timeoutSeconds: 1, silenceMsMax: 30_000 };
  const events = await Array.fromAsync(api.watch(CONFIG_MAP, query, signal));
  return events.flatMap((event) => (event.kind === 'ended' ? [event.how.kind] : []))[0];
}

function sameEntries(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  return a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);
}
