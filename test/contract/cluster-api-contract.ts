import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { KubernetesClient } from '../../src/agent/kubernetes/kubernetes-client-interface.ts';
import { type FormationRecord, parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import type { Known } from '../../src/model/known-or-unknown-value.ts';
import { formed, forming, UID, unformed } from '../support/member-view-fixture.ts';

/** Kubernetes as seen by an agent of `demo` in `default`: size 3, an Unformed record, and no Pods. */
export type ClusterUnderContract = {
  readonly api: KubernetesClient;
  readonly scale: (replicas: number) => void;
  readonly deleteSet: () => void;
  readonly removeRecord: () => void;
  /** Overwrites the record with this text, as another client would. */
  readonly writeRecord: (text: string) => void;
  readonly recordText: () => string | undefined;
  /** Creates a Pod that runs at `address`. If the address is empty, the Pod is pending. */
  readonly putPod: (name: string, uid: string, address: string) => void;
  readonly deletePod: (uid: string) => void;
  /** Makes all later API calls fail in this way. */
  readonly fail: (how: 'unreachable' | 'unavailable' | 'lose-acks' | 'not-at-all') => void;
};

/** Defines the tests that every KubernetesClient must pass. */
export function clusterApiContract(
  label: string,
  start: (t: TestContext) => Promise<ClusterUnderContract>,
): void {
  describe(`${label} satisfies the KubernetesClient contract`, () => {
    it('reads the current desired state of the StatefulSet', async (t) => {
      const { api, scale, deleteSet } = await start(t);
      assert.deepEqual(answerOf(await api.readStatefulSet(t.signal)), {
        uid: UID,
        replicas: 3,
        deleting: false,
      });
      scale(0);
      assert.deepEqual(answerOf(await api.readStatefulSet(t.signal)), {
        uid: UID,
        replicas: 0,
        deleting: false,
      });
      deleteSet();
      assert.deepEqual(answerOf(await api.readStatefulSet(t.signal)), {
        uid: UID,
        replicas: 0,
        deleting: true,
      });
    });

    it('reads the record with the resourceVersion that a swap needs', async (t) => {
      const { api } = await start(t);
      const found = answerOf(await api.readRecord(t.signal));
      assert.ok(found !== 'absent');
      assert.deepEqual(found.record, unformed());
      assert.notEqual(found.resourceVersion, '');
    });

    it('distinguishes an absent record from an unreadable record', async (t) => {
      const { api, removeRecord, writeRecord } = await start(t);
      writeRecord('{"phase":"Unformed"');
      const garbled = await api.readRecord(t.signal);
      assert.ok(!garbled.known);
      assert.match(garbled.why, /formation record.*\bJSON\b/);
      removeRecord();
      assert.equal(answerOf(await api.readRecord(t.signal)), 'absent');
    });

    it('swaps the record only once for the version that was read', async (t) => {
      const { api, recordText } = await start(t);
      const version = await versionOf(t, api);
      assert.equal((await api.swapRecord(forming(), version, t.signal)).kind, 'written');
      assert.equal((await api.swapRecord(formed(), version, t.signal)).kind, 'conflict');
      assert.deepEqual(await recordOf(t, api), forming());
      assert.deepEqual(parseFormationRecord(recordText() ?? ''), forming());
    });

    it('lets one of many concurrent swaps win, and reports a conflict to the others', async (t) => {
      const { api } = await start(t);
      const version = await versionOf(t, api);
      const claims = [0, 1, 2, 3, 4].map((ordinal) => forming({ ordinal }));
      const outcomes = await Promise.all(claims.map((claim) => api.swapRecord(claim, version, t.signal)));
      const kinds = outcomes.map(({ kind }) => kind);
      assert.deepEqual(kinds.toSorted(), ['conflict', 'conflict', 'conflict', 'conflict', 'written']);
      assert.deepEqual(await recordOf(t, api), claims[kinds.indexOf('written')]);
    });

    it('returns unknown for a swap whose acknowledgment was lost', async (t) => {
      const { api, fail } = await start(t);
      const version = await versionOf(t, api);
      fail('lose-acks');
      assert.equal((await api.swapRecord(forming(), version, t.signal)).kind, 'unknown');
      fail('not-at-all');
      assert.deepEqual(await recordOf(t, api), forming(), 'the record was written');
    });

    it('returns unknown for a swap of a deleted record', async (t) => {
      const { api, removeRecord } = await start(t);
      const version = await versionOf(t, api);
      removeRecord();
      assert.equal((await api.swapRecord(forming(), version, t.signal)).kind, 'unknown');
      assert.equal(answerOf(await api.readRecord(t.signal)), 'absent', 'the record is not re-created');
    });

    it('reads absent, pending, running and terminating Pods', async (t) => {
      const { api, putPod, deletePod } = await start(t);
      const present = { kind: 'present', podUid: 'pod-1', deleting: false } as const;
      assert.deepEqual(answerOf(await api.readPod('demo-1', t.signal)), { kind: 'absent' });
      putPod('demo-1', 'pod-1', '');
      assert.deepEqual(answerOf(await api.readPod('demo-1', t.signal)), {
        ...present,
        address: '',
        running: false,
      });
      putPod('demo-1', 'pod-1', '127.80.0.11');
      const runs = { ...present, address: '127.80.0.11', running: true };
      assert.deepEqual(answerOf(await api.readPod('demo-1', t.signal)), runs);
      deletePod('pod-1');
      assert.deepEqual(answerOf(await api.readPod('demo-1', t.signal)), { ...runs, deleting: true });
      assert.deepEqual(answerOf(await api.readPod('demo-2', t.signal)), { kind: 'absent' });
    });

    for (const how of ['unreachable', 'unavailable'] as const) {
      it(`returns unknown with a reason while the API is ${how}`, async (t) => {
        const { api, fail } = await start(t);
        const version = await versionOf(t, api);
        fail(how);
        const answers = await Promise.all([
          api.readStatefulSet(t.signal),
          api.readRecord(t.signal),
          api.readPod('demo-0', t.signal),
        ]);
        for (const answer of answers) {
          assert.ok(!answer.known && answer.why.includes('API server'));
        }
        assert.equal((await api.swapRecord(forming(), version, t.signal)).kind, 'unknown');
        fail('not-at-all');
        assert.deepEqual(await recordOf(t, api), unformed());
      });
    }

    it('returns unknown if the call is aborted', async (t) => {
      const { api } = await start(t);
      const version = await versionOf(t, api);
      assert.equal((await api.readStatefulSet(AbortSignal.abort())).known, false);
      assert.equal((await api.swapRecord(forming(), version, AbortSignal.abort())).kind, 'unknown');
    });
  });
}

async function versionOf(t: TestContext, api: KubernetesClient): Promise<string> {
  const found = answerOf(await api.readRecord(t.signal));
  assert.ok(found !== 'absent');
  return found.resourceVersion;
}

async function recordOf(t: TestContext, api: KubernetesClient): Promise<FormationRecord> {
  const found = answerOf(await api.readRecord(t.signal));
  assert.ok(found !== 'absent');
  return found.record;
}

function answerOf<T>(answer: Known<T>): T {
  assert.ok(answer.known, answer.known ? '' : answer.why);
  return answer.value;
}
