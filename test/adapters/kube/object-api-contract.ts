/** What the operator's simulator assumes about the API server. The model and the real server must both pass. */
import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import type { Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import { CLAIM, CONFIG_MAP } from '../../../src/resources/kubernetes-resource-kinds.ts';
import type { ObjectApi } from '../../support/watched-object-api.ts';

const FINALIZER = 'example.com/held';

function done<T>(outcome: Outcome<T>): T {
  assert.ok(outcome.kind === 'done', JSON.stringify(outcome));
  return outcome.value;
}

export function itStoresObjects(
  open: (t: TestContext) => Promise<{ api: ObjectApi; namespace: string }>,
): void {
  it('updates an object only at its current resourceVersion', async (t) => {
    const { api, namespace } = await open(t);
    const first = done(
      await api.create(CONFIG_MAP, { metadata: { namespace, name: 'a' }, data: { key: '1' } }, t.signal),
    );
    done(await api.update(CONFIG_MAP, { ...first, data: { key: '2' } }, t.signal));
    assert.equal((await api.update(CONFIG_MAP, { ...first, data: { key: '3' } }, t.signal)).kind, 'conflict');
  });

  it('removes only the fields that the same manager applied before', async (t) => {
    const { api, namespace } = await open(t);
    const metadata = { namespace, name: 'a' };
    await api.apply(CONFIG_MAP, { metadata, data: { theirs: '1' } }, t.signal, 'other');
    await api.apply(CONFIG_MAP, { metadata, data: { old: '1' } }, t.signal);
    const applied = done(await api.apply(CONFIG_MAP, { metadata, data: { new: '1' } }, t.signal));
    assert.deepEqual(applied['data'], { theirs: '1', new: '1' });
  });

  it('stores nothing in a dry run of an apply', async (t) => {
    const { api, namespace } = await open(t);
    const metadata = { namespace, name: 'a' };
    await api.apply(CONFIG_MAP, { metadata, data: { key: '1' } }, t.signal);
    done(await api.dryRunApply(CONFIG_MAP, { metadata, data: { key: '2' } }, t.signal));
    assert.deepEqual(done(await api.read(CONFIG_MAP, metadata, t.signal))['data'], { key: '1' });
  });

  it('keeps a deleted object until its finalizer is removed, which an apply cannot do for another manager', async (t) => {
    const { api, namespace } = await open(t);
    const place = { namespace, name: 'a' };
    const finalizers = [FINALIZER];
    const { uid } = done(
      await api.create(CONFIG_MAP, { metadata: { ...place, finalizers } }, t.signal),
    ).metadata;
    done(await api.remove(CONFIG_MAP, place, { uid }, t.signal));
    assert.deepEqual(
      done(await api.apply(CONFIG_MAP, { metadata: { ...place, uid } }, t.signal)).metadata.finalizers,
      finalizers,
    );
    assert.equal(
      (await api.removeFinalizer(CONFIG_MAP, { ...place, uid: 'other', finalizers }, FINALIZER, t.signal))
        .kind,
      'conflict',
    );
    done(await api.removeFinalizer(CONFIG_MAP, { ...place, uid, finalizers }, FINALIZER, t.signal));
    assert.equal((await api.read(CONFIG_MAP, place, t.signal)).kind, 'not-found');
    assert.equal((await api.apply(CONFIG_MAP, { metadata: { ...place, uid } }, t.signal)).kind, 'conflict');
  });

  it('drops the status of a created object, and writes it through the subresource', async (t) => {
    const { api, namespace } = await open(t);
    const metadata = { namespace, name: 'a' };
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const status = { capacity: { storage: '2Gi' } };
    assert.equal(
      Object(done(await api.create(CLAIM, { metadata, spec, status }, t.signal))['status']).capacity,
      undefined,
    );
    assert.partialDeepStrictEqual(done(await api.applyStatus(CLAIM, { metadata, status }, t.signal)), {
      spec,
      status,
    });
  });

  it('reports the changes after a list in order', async (t) => {
    const { api, namespace } = await open(t);
    const scope = { namespace, labelSelector: 'seen' };
    const { resourceVersion } = done(await api.list(CONFIG_MAP, { ...scope, limit: 10 }, t.signal));
    await api.create(CONFIG_MAP, { metadata: { namespace, name: 'unseen' } }, t.signal);
    await api.create(CONFIG_MAP, { metadata: { namespace, name: 'a', labels: { seen: 'yes' } } }, t.signal);
    await api.remove(CONFIG_MAP, { namespace, name: 'a' }, {}, t.signal);
    const events = [];
    for await (const event of api.watch(
      CONFIG_MAP,
      { ...scope, resourceVersion, timeoutSeconds: 30, silenceMsMax: 30_000 },
      t.signal,
    )) {
      events.push(...('object' in event ? [`${event.kind} ${event.object.metadata.name}`] : []));
      if (event.kind === 'deleted') {
        break;
      }
    }
    assert.deepEqual(events, ['added a', 'deleted a']);
  });
}
