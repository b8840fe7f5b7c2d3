import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { EVENT } from '../../src/adapters/controller-runtime/events/build-event-object.ts';
import {
  createEventRecorder,
  type RecorderNotification,
} from '../../src/adapters/controller-runtime/events/event-recorder.ts';
import type { Outcome } from '../../src/adapters/kube/api-call-outcome.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import type { ObjectPage } from '../../src/adapters/kube/object-client-interface.ts';
import { POD, type ResourceType } from '../../src/adapters/kube/resource-type.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { itMeetsRecordContract } from '../adapters/controller-runtime/election/record-client-contract.ts';
import type { AnyObject } from '../support/any-object.ts';
import { seededRandom } from '../support/test-seed.ts';
import { aConfigMap, CONFIG_MAP, credentialsOf, NAMESPACE, setUpRealServer } from './kube-client-fixture.ts';

const STATEFUL_SET: ResourceType<AnyObject> = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  plural: 'statefulsets',
};
const real = setUpRealServer();

function done<T>(outcome: Outcome<T>): T {
  assert.ok(outcome.kind === 'done', JSON.stringify(outcome));
  return outcome.value;
}

function aStatefulSet(namespace: string, replicas: number) {
  const labels = { app: 'a' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  const spec = { replicas, serviceName: 'a', selector: { matchLabels: labels }, template };
  return { metadata: { name: 'a', namespace }, spec };
}

describe('server-side apply on a real API server', () => {
  it('creates, changes, and does nothing when nothing changes', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const created = done(await api.apply(STATEFUL_SET, aStatefulSet(namespace, 3), t.signal));
    const same = done(await api.apply(STATEFUL_SET, aStatefulSet(namespace, 3), t.signal));
    assert.equal(same.metadata.resourceVersion, created.metadata.resourceVersion);
    const changed = done(await api.apply(STATEFUL_SET, aStatefulSet(namespace, 5), t.signal));
    assert.equal(changed.metadata.uid, created.metadata.uid);
    assert.equal(changed.metadata.generation, 2);
    assert.partialDeepStrictEqual(changed['spec'], { replicas: 5, podManagementPolicy: 'OrderedReady' });
  });

  it('removes a field that it no longer applies, and keeps the fields of other managers', async (t) => {
    const [ours, theirs] = [await real.api(t), await real.api(t, 'another-manager')];
    const namespace = await real.namespace(t);
    done(await ours.apply(CONFIG_MAP, aConfigMap(namespace, 'a', { one: '1', two: '2' }), t.signal));
    done(await theirs.apply(CONFIG_MAP, aConfigMap(namespace, 'a', { three: '3' }), t.signal));
    const now = done(await ours.apply(CONFIG_MAP, aConfigMap(namespace, 'a', { two: '2' }), t.signal));
    assert.deepEqual(now['data'], { two: '2', three: '3' });
  });

  it('reclaims a field that another manager changed', async (t) => {
    const [ours, theirs] = [await real.api(t), await real.api(t, 'kubectl')];
    const namespace = await real.namespace(t);
    const made = done(await ours.apply(CONFIG_MAP, aConfigMap(namespace, 'a', { one: '1' }), t.signal));
    done(await theirs.update(CONFIG_MAP, { ...made, data: { one: 'edited' } }, t.signal));
    const now = done(await ours.apply(CONFIG_MAP, aConfigMap(namespace, 'a', { one: '1' }), t.signal));
    assert.deepEqual(now['data'], { one: '1' });
  });

  it('does not re-create a deleted object if the request has a UID', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const desired = aConfigMap(namespace, 'a');
    const withUid = {
      ...desired,
      metadata: { ...desired.metadata, uid: 'c5f2a3f6-0000-4000-8000-000000000000' },
    };
    assert.equal((await api.apply(CONFIG_MAP, withUid, t.signal)).kind, 'conflict');
    assert.equal((await api.read(CONFIG_MAP, { namespace, name: 'a' }, t.signal)).kind, 'not-found');
  });

  it('writes only the status, and only for an existing object', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const name = { name: 'a', namespace };
    const status = { metadata: name, spec: { replicas: 9 }, status: { replicas: 2, observedGeneration: 1 } };
    assert.equal((await api.applyStatus(STATEFUL_SET, status, t.signal)).kind, 'not-found');
    done(await api.apply(STATEFUL_SET, aStatefulSet(namespace, 3), t.signal));
    const written = done(await api.applyStatus(STATEFUL_SET, status, t.signal));
    assert.partialDeepStrictEqual(written, { spec: { replicas: 3 }, status: { replicas: 2 } });
    const again = done(await api.applyStatus(STATEFUL_SET, status, t.signal));
    assert.equal(again.metadata.resourceVersion, written.metadata.resourceVersion);
  });

  it('returns the reason and message of a rejected request', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const negative = await api.apply(STATEFUL_SET, aStatefulSet(namespace, -1), t.signal);
    assert.ok(negative.kind === 'refused');
    assert.deepEqual([negative.status, negative.reason], [422, 'Invalid']);
    assert.match(negative.message, /spec\.replicas.*greater than or equal to 0/);
    const nowhere = await api.apply(CONFIG_MAP, aConfigMap('nowhere', 'a'), t.signal);
    assert.equal(nowhere.kind, 'not-found');
    const unknown = { apiVersion: 'example.com/v1', kind: 'Thing', plural: 'things' };
    const typeless = await api.read(unknown, { namespace, name: 'a' }, t.signal);
    assert.equal(
      typeless.kind === 'refused' && typeless.status,
      404,
      'an unknown resource type is not reported as a missing object',
    );
  });
});

describe('deletion on a real API server', () => {
  it('deletes only the object with the given UID and resource version', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const name = { namespace, name: 'a' };
    const made = done(await api.apply(CONFIG_MAP, aConfigMap(namespace, 'a'), t.signal));
    const { uid, resourceVersion } = made.metadata;
    const other = { uid: 'c5f2a3f6-0000-4000-8000-000000000000' };
    assert.equal((await api.remove(CONFIG_MAP, name, other, t.signal)).kind, 'conflict');
    const older = { uid, resourceVersion: '1' };
    assert.equal((await api.remove(CONFIG_MAP, name, older, t.signal)).kind, 'conflict');
    done(await api.remove(CONFIG_MAP, name, { uid, resourceVersion, propagation: 'Background' }, t.signal));
    assert.equal((await api.remove(CONFIG_MAP, name, { uid }, t.signal)).kind, 'not-found');
  });

  it('evicts only the Pod with the given UID', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const pod = { metadata: { name: 'a', namespace }, spec: { containers: [{ name: 'c', image: 'i' }] } };
    const { uid } = done(await api.create(POD, pod, t.signal)).metadata;
    assert.equal((await api.evict(pod.metadata, 'another', t.signal)).kind, 'conflict');
    assert.equal(done(await api.evict(pod.metadata, uid, t.signal)), 'accepted');
    assert.equal((await api.read(POD, pod.metadata, t.signal)).kind, 'not-found');
    assert.equal((await api.evict(pod.metadata, uid, t.signal)).kind, 'not-found');
  });

  it('accepts the deletion of an object with a finalizer', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const guarded = aConfigMap(namespace, 'a');
    const finalizers = ['etcd.etcd.io/test'];
    done(
      await api.apply(CONFIG_MAP, { ...guarded, metadata: { ...guarded.metadata, finalizers } }, t.signal),
    );
    done(await api.remove(CONFIG_MAP, guarded.metadata, { propagation: 'Background' }, t.signal));
    const leaving = done(await api.read(CONFIG_MAP, guarded.metadata, t.signal));
    assert.notEqual(leaving.metadata.deletionTimestamp, undefined);
    const { uid } = leaving.metadata;
    done(await api.apply(CONFIG_MAP, { metadata: { ...guarded.metadata, uid } }, t.signal));
    assert.equal((await api.read(CONFIG_MAP, guarded.metadata, t.signal)).kind, 'not-found');
  });

  it('keeps an owner until garbage collection with foreground propagation', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const name = { namespace, name: 'a' };
    done(await api.apply(CONFIG_MAP, aConfigMap(namespace, 'a'), t.signal));
    done(await api.remove(CONFIG_MAP, name, { propagation: 'Foreground' }, t.signal));
    const leaving = done(await api.read(CONFIG_MAP, name, t.signal));
    assert.deepEqual(leaving.metadata.finalizers, ['foregroundDeletion']);
  });
});

describe('reading on a real API server', () => {
  it('lists the objects that match a selector, page by page', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    for (const name of ['a', 'b', 'c', 'd', 'e']) {
      const map = aConfigMap(namespace, name);
      const labels = { vowel: name === 'a' || name === 'e' ? 'yes' : 'no' };
      done(await api.apply(CONFIG_MAP, { ...map, metadata: { ...map.metadata, labels } }, t.signal));
    }
    const pages: ObjectPage[] = [];
    let continueToken: string | undefined;
    do {
      const query = { namespace, labelSelector: 'vowel=no', limit: 2, continueToken };
      const page = done(await api.list(CONFIG_MAP, query, t.signal));
      pages.push(page);
      continueToken = page.continueToken;
    } while (continueToken !== undefined);
    assert.deepEqual(
      pages.map(({ items }) => items.map(({ metadata }) => metadata.name)),
      [['b', 'c'], ['d']],
    );
    assert.equal(pages[0]?.resourceVersion, pages[1]?.resourceVersion);
  });

  it('watches from a resource version until the timeout', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const made = done(await api.apply(CONFIG_MAP, aConfigMap(namespace, 'a'), t.signal));
    const query = { namespace, timeoutSeconds: 1, silenceMsMax: 30_000 };
    done(await api.apply(CONFIG_MAP, aConfigMap(namespace, 'a', { one: '1' }), t.signal));
    done(await api.remove(CONFIG_MAP, { namespace, name: 'a' }, {}, t.signal));
    const kinds: string[] = [];
    const { resourceVersion } = made.metadata;
    for await (const event of api.watch(CONFIG_MAP, { ...query, resourceVersion }, t.signal)) {
      kinds.push(event.kind === 'ended' ? event.how.kind : event.kind);
    }
    const [opened, modified, deleted, ...rest] = kinds;
    assert.deepEqual([opened, modified, deleted, rest.at(-1)], ['opened', 'modified', 'deleted', 'closed']);
  });
});

describe('credentials on a real API server', () => {
  it('are rejected if they are wrong, and are never sent to an untrusted server', async (t) => {
    const { url, ca, token } = real.server();
    const open = async (server: { url: string; ca: string; token: string }) => {
      const transport = createHttpTransport(await credentialsOf(t, server));
      t.after(() => transport.close());
      return createHttpObjectClient({ transport, fieldManager: 'quorate' });
    };
    const stranger = await open({ url, ca, token: 'wrong' });
    const refused = await stranger.read(NAMESPACE, { name: 'default' }, t.signal);
    assert.equal(refused.kind === 'refused' && refused.status, 401);
    // Without a CA, the client does not trust the server's certificate.
    const unknown = await (await open({ url, ca: '', token })).read(NAMESPACE, { name: 'default' }, t.signal);
    assert.match(unknown.kind === 'unknown' ? unknown.why : '', /self.signed certificate/);
  });
});

describe('records on a real API server', () => {
  itMeetsRecordContract(async (t) => ({ records: await real.api(t), namespace: await real.namespace(t) }));
});

describe('Events on a real API server', () => {
  it('are written, counted and found by their object', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const map = done(await api.apply(CONFIG_MAP, aConfigMap(namespace, 'a'), t.signal));
    const stop = new AbortController();
    const notifications: RecorderNotification[] = [];
    let wake = Promise.withResolvers<void>();
    const recorder = createEventRecorder({
      events: api,
      source: { component: 'quorate-operator', instance: 'pod-1' },
      clock: systemClock,
      random: seededRandom,
      onNotification: (each) => {
        notifications.push(each);
        wake.resolve();
        wake = Promise.withResolvers();
      },
    });
    const running = recorder.run(stop.signal);
    const subject = { apiVersion: 'v1', kind: 'ConfigMap', namespace, name: 'a', uid: map.metadata.uid };
    for (const message of ['held', 'held', 'let go']) {
      const notified = wake.promise;
      recorder.record(subject, { type: 'Normal', reason: 'Scaling', message });
      await notified;
    }
    stop.abort();
    await running;
    assert.deepEqual(notifications, Array(3).fill({ kind: 'written' }));
    const { items } = done(await api.list(EVENT, { namespace, limit: 10 }, t.signal));
    const events = items.map((each) => [each['message'], each['count'], each['reportingComponent']]);
    assert.deepEqual(events.toSorted(), [
      ['held', 2, 'quorate-operator'],
      ['let go', 1, 'quorate-operator'],
    ]);
  });
});
