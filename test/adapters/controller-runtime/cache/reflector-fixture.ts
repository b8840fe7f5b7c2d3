import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type {
  ReflectorNotification,
  ReflectorTiming,
} from '../../../../src/adapters/controller-runtime/cache/list-watch.ts';
import type { CacheChange } from '../../../../src/adapters/controller-runtime/cache/object-store.ts';
import {
  createReflector,
  type Reflector,
} from '../../../../src/adapters/controller-runtime/cache/reflector.ts';
import { createHttpObjectClient } from '../../../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../../../src/adapters/kube/http-transport.ts';
import { systemClock } from '../../../../src/runtime/clock.ts';
import type { AnyObject } from '../../../support/any-object.ts';
import {
  aPage,
  type ScriptedApiServer,
  type ScriptedRequest,
  serveScriptedApi,
} from '../../../support/scripted-api-server.ts';

/** Long timeouts and quick retries. */
const TEST_TIMING: ReflectorTiming = {
  pageLimit: 8,
  watchMs: 60_000,
  silenceMsMax: 60_000,
  usefulWatchMs: 60_000,
  relistMs: 600_000,
  backOff: { baseMs: 2, capMs: 4 },
  retryAfterMsMax: 5,
};

/** A running ConfigMap reflector, the scripted server that it talks to, and what the reflector reported. */
export type ReflectorFixture = {
  readonly server: ScriptedApiServer;
  readonly reflector: Reflector<string>;
  /** Returns and clears the reported changes, such as `added ns/a 1`. */
  readonly changes: () => readonly string[];
  readonly notifications: readonly ReflectorNotification[];
  readonly stop: AbortController;
  readonly ended: Promise<void>;
  /** Responds to the next list request, and opens the watch that follows it. */
  readonly listed: (items: readonly AnyObject[], resourceVersion: number) => Promise<ScriptedRequest>;
  /** Opens and returns the next watch. */
  readonly watched: () => Promise<ScriptedRequest>;
  /** Waits until the reflector has cached this version. */
  readonly seen: (name: string, resourceVersion: number | undefined) => Promise<void>;
};

export type ReflectorFixtureOptions = {
  readonly timing?: Partial<ReflectorTiming>;
  readonly namespaces?: readonly string[];
  readonly labelSelector?: string;
  readonly onChange?: (change: CacheChange<string>) => void;
};

/** Starts the server and the reflector. Both stop when the test ends. */
export async function startReflector(
  t: TestContext,
  options: ReflectorFixtureOptions = {},
): Promise<ReflectorFixture> {
  const server = await serveScriptedApi(t);
  const transport = createHttpTransport(server.credentials);
  const changes: string[] = [];
  const notifications: ReflectorNotification[] = [];
  let onReported: () => void = () => {};
  const reflector = createReflector<string>({
    reader: createHttpObjectClient({ transport, fieldManager: 'quorate' }),
    type: { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps' },
    namespaces: options.namespaces,
    labelSelector: options.labelSelector,
    transform: (object) => object.metadata.resourceVersion,
    onChange: (change) => {
      changes.push(textOf(change));
      onReported();
      options.onChange?.(change);
    },
    onNotification: (each) => notifications.push(each),
    clock: systemClock,
    random: () => 0.5,
    timing: { ...TEST_TIMING, ...options.timing },
  });
  const stop = new AbortController();
  const ended = reflector.run(stop.signal);
  t.after(async () => {
    stop.abort();
    await ended;
    await transport.close();
  });
  const watched = async (): Promise<ScriptedRequest> => {
    const visit = await server.next();
    assert.equal(visit.query.get('watch'), 'true', `expected a watch, but got ${visit.path}?${visit.query}`);
    visit.beginWatch();
    return visit;
  };
  return {
    server,
    reflector,
    changes: () => changes.splice(0),
    notifications,
    stop,
    ended,
    watched,
    listed: async (items, resourceVersion) => {
      const visit = await server.next();
      assert.equal(visit.query.get('watch'), null, `expected a list, but got ${visit.path}?${visit.query}`);
      visit.answer(200, aPage(items, resourceVersion));
      return watched();
    },
    seen: async (name, resourceVersion) => {
      const expected = resourceVersion === undefined ? undefined : String(resourceVersion);
      while (reflector.get('ns', name)?.value !== expected) {
        await new Promise<void>((resolve) => {
          onReported = resolve;
        });
      }
    },
  };
}

function textOf(change: CacheChange<string>): string {
  switch (change.kind) {
    case 'added':
      return `added ${change.key} ${change.now.value}`;
    case 'changed':
      return `changed ${change.key} ${change.old.value}→${change.now.value}`;
    case 'removed':
      return `removed ${change.key} ${change.old.value}`;
  }
}
