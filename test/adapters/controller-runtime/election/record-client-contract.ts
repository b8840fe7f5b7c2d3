import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import type { RecordClient } from '../../../../src/adapters/kube/object-client-interface.ts';
import { LEASE } from '../../../../src/adapters/kube/resource-type.ts';

/** A client for Leases, and a namespace that contains no other Leases. */
export type RecordClientUnderTest = { readonly records: RecordClient; readonly namespace: string };

/** Defines the tests for what leader election relies on. Both the real API server and the fake must pass them. */
export function itMeetsRecordContract(open: (t: TestContext) => Promise<RecordClientUnderTest>): void {
  const lease = (namespace: string, holder: string, metadata: object = {}) => ({
    metadata: { name: 'a', namespace, ...metadata },
    spec: { holderIdentity: holder, leaseDurationSeconds: 15, renewTime: '2025-01-01T00:00:00.000000Z' },
  });

  it('returns not-found for a missing record', async (t) => {
    const { records, namespace } = await open(t);
    const read = await records.read(LEASE, { namespace, name: 'a' }, t.signal);
    assert.equal(read.kind, 'not-found');
  });

  it('does not re-create a deleted record from an update with a resourceVersion', async (t) => {
    const { records, namespace } = await open(t);
    const gone = { uid: 'c5f2a3f6-0000-4000-8000-000000000000', resourceVersion: '1' };
    const updated = await records.update(LEASE, lease(namespace, 'x', gone), t.signal);
    assert.ok(updated.kind === 'not-found' || updated.kind === 'conflict', JSON.stringify(updated));
    const read = await records.read(LEASE, { namespace, name: 'a' }, t.signal);
    assert.equal(read.kind, 'not-found');
  });

  it('creates a missing record from an update without a resourceVersion', async (t) => {
    const { records, namespace } = await open(t);
    const updated = await records.update(LEASE, lease(namespace, 'x'), t.signal);
    assert.equal(updated.kind, 'done');
  });

  it('creates a record once', async (t) => {
    const { records, namespace } = await open(t);
    const created = await records.create(LEASE, lease(namespace, 'x'), t.signal);
    assert.ok(created.kind === 'done');
    assert.partialDeepStrictEqual(created.value['spec'], { holderIdentity: 'x' });
    const again = await records.create(LEASE, lease(namespace, 'y'), t.signal);
    assert.equal(again.kind === 'conflict' && again.reason, 'AlreadyExists');
    const read = await records.read(LEASE, { namespace, name: 'a' }, t.signal);
    assert.deepEqual(read.kind === 'done' && read.value['spec'], created.value['spec']);
  });

  it('replaces a record only at its current resourceVersion', async (t) => {
    const { records, namespace } = await open(t);
    const created = await records.create(LEASE, lease(namespace, 'x'), t.signal);
    assert.ok(created.kind === 'done');
    const { metadata } = created.value;
    const first = await records.update(LEASE, lease(namespace, 'y', metadata), t.signal);
    assert.ok(first.kind === 'done');
    assert.notEqual(first.value.metadata.resourceVersion, metadata.resourceVersion);
    assert.equal(first.value.metadata.uid, metadata.uid);
    const second = await records.update(LEASE, lease(namespace, 'z', metadata), t.signal);
    assert.equal(second.kind === 'conflict' && second.reason, 'Conflict');
  });
}
