import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { inspect } from 'node:util';
import type {
  ChangeOutcome,
  MaintenanceApi,
  MemberApi,
  MemberList,
} from '../../src/adapters/etcd/member-api.ts';
import type { EtcdStatus } from '../../src/model/local-etcd-state.ts';
import { type EtcdId, learnersOf } from '../../src/model/member.ts';
import { until } from '../support/poll-until.ts';

/** A new cluster for testing MemberApi and MaintenanceApi. Initially, only ordinal 0 runs. */
export type EtcdUnderContract = {
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly clientUrl: (ordinal: number) => string;
  readonly peerUrl: (ordinal: number) => string;
  /** The member name of ordinal 0. */
  readonly name: string;
  /** Starts the registered member of `ordinal` and waits until its process is up. */
  readonly join: (ordinal: number) => Promise<void>;
  /** Suspends the process of `ordinal` until `thaw`. It accepts connections but does not respond. */
  readonly freeze: (ordinal: number) => void;
  readonly thaw: (ordinal: number) => void;
};

/** Defines the tests that every MemberApi and MaintenanceApi must pass. */
export function etcdApiContract(label: string, start: (t: TestContext) => Promise<EtcdUnderContract>): void {
  describe(`${label} satisfies the MemberApi and MaintenanceApi contract`, () => {
    it('reports its status and member list with the same cluster ID', async (t) => {
      const etcd = await start(t);
      const list = await listOf(t, etcd, 0);
      const status = await statusOf(t, etcd, 0);
      assert.equal(list.clusterId, status.clusterId);
      assert.deepEqual(list.members, [
        {
          id: status.memberId,
          name: etcd.name,
          peerUrls: [etcd.peerUrl(0)],
          clientUrls: [etcd.clientUrl(0)],
          isLearner: false,
        },
      ]);
      assert.equal(status.leaderId, status.memberId);
      assert.equal(status.isLearner, false);
      assert.deepEqual(status.errors, []);
      assert.ok(status.raftIndex >= status.raftAppliedIndex && status.raftAppliedIndex > 0n);
      assert.ok(status.dbSizeBytes >= status.dbSizeInUseBytes && status.dbSizeInUseBytes > 0);
      const local = await etcd.members.listMembers(etcd.clientUrl(0), false, t.signal);
      assert.deepEqual(local, { kind: 'answered', value: list });
    });

    it('adds one learner, and rejects invalid changes', async (t) => {
      const etcd = await start(t);
      const { members } = etcd;
      const url = etcd.clientUrl(0);
      const self = (await statusOf(t, etcd, 0)).memberId;
      assert.deepEqual(await members.addLearner(url, etcd.peerUrl(1), t.signal), { kind: 'done' });
      const [learner] = learnersOf((await listOf(t, etcd, 0)).members);
      assert.ok(learner !== undefined);
      assert.deepEqual([learner.name, learner.peerUrls, learner.clientUrls], ['', [etcd.peerUrl(1)], []]);
      assert.equal(refusalOf(await members.addLearner(url, etcd.peerUrl(1), t.signal)), 'already-listed');
      assert.equal(refusalOf(await members.addLearner(url, etcd.peerUrl(2), t.signal)), 'too-many-learners');
      assert.equal(refusalOf(await members.promote(url, learner.id, t.signal)), 'learner-not-ready');
      assert.equal(refusalOf(await members.promote(url, self, t.signal)), 'not-a-learner');
      assert.equal(refusalOf(await members.moveLeader(url, learner.id, t.signal)), 'bad-transferee');
      assert.deepEqual(await members.remove(url, learner.id, t.signal), { kind: 'done' });
      assert.equal(refusalOf(await members.remove(url, learner.id, t.signal)), 'not-found');
      assert.equal(refusalOf(await members.promote(url, learner.id, t.signal)), 'not-found');
      assert.equal((await listOf(t, etcd, 0)).members.length, 1);
    });

    it('promotes a learner that is in sync, and transfers leadership to it', async (t) => {
      const etcd = await start(t);
      const { members } = etcd;
      const first = (await statusOf(t, etcd, 0)).memberId;
      const second = await joinedLearner(t, etcd, 1);
      assert.equal((await statusOf(t, etcd, 1)).isLearner, true);
      const early = await members.addLearner(etcd.clientUrl(1), etcd.peerUrl(2), t.signal);
      assert.equal(refusalOf(early), 'learner-cannot');
      assert.equal(
        (await members.listMembers(etcd.clientUrl(1), true, t.signal)).kind,
        'unknown',
        'a learner does not serve a linearizable member list',
      );
      await promoted(t, etcd, second);
      const tooSoon = await members.addLearner(etcd.clientUrl(0), etcd.peerUrl(2), t.signal);
      assert.equal(
        refusalOf(tooSoon),
        'unhealthy-cluster',
        'etcd rejects additions for 5 s after a member connects',
      );
      assert.deepEqual(await members.moveLeader(etcd.clientUrl(0), second, t.signal), { kind: 'done' });
      assert.equal((await statusOf(t, etcd, 0)).leaderId, second);
      assert.equal(refusalOf(await members.moveLeader(etcd.clientUrl(0), first, t.signal)), 'not-leader');
    });

    it('changes a peer URL idempotently, and rejects the URL of another member', async (t) => {
      const etcd = await start(t);
      const { members } = etcd;
      const self = (await statusOf(t, etcd, 0)).memberId;
      const second = await joinedLearner(t, etcd, 1);
      const update = (member: EtcdId, url: string) =>
        members.updatePeerUrl(etcd.clientUrl(0), member, url, t.signal);
      for (const url of [etcd.peerUrl(3), etcd.peerUrl(3), etcd.peerUrl(0)]) {
        assert.deepEqual(await update(self, url), { kind: 'done' });
        const list = await listOf(t, etcd, 0);
        assert.deepEqual(list.members.find(({ id }) => id === self)?.peerUrls, [url]);
      }
      assert.equal(refusalOf(await update(self, etcd.peerUrl(1))), 'already-listed');
      const early = await members.updatePeerUrl(etcd.clientUrl(1), second, etcd.peerUrl(1), t.signal);
      assert.equal(refusalOf(early), 'learner-cannot');
      assert.deepEqual(await members.remove(etcd.clientUrl(0), second, t.signal), { kind: 'done' });
      assert.equal(refusalOf(await update(second, etcd.peerUrl(2))), 'not-found');
    });

    it('returns unknown within its deadline for a change that no quorum confirms', async (t) => {
      const etcd = await start(t);
      const second = await joinedLearner(t, etcd, 1);
      await promoted(t, etcd, second);
      etcd.freeze(1);
      // This call comes first: after one election timeout, the leader steps down and rejects the transfer.
      const moved = await etcd.members.moveLeader(etcd.clientUrl(0), second, t.signal);
      assert.equal(moved.kind, 'unknown', 'a timeout is not a rejection');
      const list = await etcd.members.listMembers(etcd.clientUrl(0), true, t.signal);
      assert.equal(list.kind, 'unknown');
      const local = await etcd.members.listMembers(etcd.clientUrl(0), false, t.signal);
      assert.equal(local.kind, 'answered');
      etcd.thaw(1);
      await until(
        async () => (await etcd.members.listMembers(etcd.clientUrl(0), true, t.signal)).kind === 'answered',
      );
    });

    it('returns unknown for every call to a frozen or absent member', async (t) => {
      const etcd = await start(t);
      etcd.freeze(0);
      assert.equal((await etcd.maintenance.status(etcd.clientUrl(0), t.signal)).kind, 'unknown');
      assert.equal((await etcd.members.listMembers(etcd.clientUrl(0), true, t.signal)).kind, 'unknown');
      const added = await etcd.members.addLearner(etcd.clientUrl(0), etcd.peerUrl(1), t.signal);
      assert.equal(added.kind, 'unknown');
      for (const ordinal of [0, 9, 0, 9, 0, 9, 0, 9]) {
        assert.equal((await etcd.maintenance.status(etcd.clientUrl(ordinal), t.signal)).kind, 'unknown');
      }
      etcd.thaw(0);
      await until(
        async () => (await etcd.maintenance.status(etcd.clientUrl(0), t.signal)).kind === 'answered',
      );
    });

    it('returns unknown immediately if the call is aborted', async (t) => {
      const etcd = await start(t);
      etcd.freeze(0);
      const abort = new AbortController();
      const pending = [
        etcd.members.listMembers(etcd.clientUrl(0), true, abort.signal),
        etcd.members.addLearner(etcd.clientUrl(0), etcd.peerUrl(1), abort.signal),
        etcd.maintenance.hashKv(etcd.clientUrl(0), 0n, abort.signal),
      ];
      abort.abort();
      for (const answer of await Promise.all(pending)) {
        assert.equal(answer.kind, 'unknown');
      }
      const late = await etcd.members.listMembers(etcd.clientUrl(0), true, AbortSignal.abort());
      assert.equal(late.kind, 'unknown');
      etcd.thaw(0);
    });

    it('returns the same hash on all members at the same revision', async (t) => {
      const etcd = await start(t);
      await promoted(t, etcd, await joinedLearner(t, etcd, 1));
      const first = await etcd.maintenance.hashKv(etcd.clientUrl(0), 0n, t.signal);
      assert.ok(first.kind === 'answered');
      const { revision } = first.value;
      const newest = await etcd.maintenance.revision(etcd.clientUrl(0), t.signal);
      assert.deepEqual(newest, { kind: 'answered', value: revision });
      const second = await etcd.maintenance.hashKv(etcd.clientUrl(1), revision, t.signal);
      assert.deepEqual(second, first);
      const future = await etcd.maintenance.hashKv(etcd.clientUrl(0), revision + 1_000n, t.signal);
      assert.equal(future.kind, 'unknown', 'a future revision has no hash');
    });

    it('flushes a compaction without compacting', async (t) => {
      const { maintenance, clientUrl } = await start(t);
      assert.equal((await maintenance.flushCompaction(clientUrl(0), t.signal)).kind, 'answered');
      const hash = await maintenance.hashKv(clientUrl(0), 0n, t.signal);
      assert.equal(hash.kind === 'answered' && hash.value.compactRevision, -1n);
    });

    it('defragments', async (t) => {
      const etcd = await start(t);
      assert.equal((await etcd.maintenance.defragment(etcd.clientUrl(0), t.signal)).kind, 'answered');
    });
  });
}

/** Registers and starts the member of `ordinal`, and waits until it lists itself as started. */
export async function joinedLearner(
  t: TestContext,
  etcd: EtcdUnderContract,
  ordinal: number,
): Promise<EtcdId> {
  const added = await etcd.members.addLearner(etcd.clientUrl(0), etcd.peerUrl(ordinal), t.signal);
  assert.deepEqual(added, { kind: 'done' });
  await etcd.join(ordinal);
  let found: EtcdId | undefined;
  await until(async () => {
    const { members } = await listOf(t, etcd, 0);
    const learner = members.find((member) => member.peerUrls.includes(etcd.peerUrl(ordinal)));
    found = learner?.name === '' ? undefined : learner?.id;
    const status = await etcd.maintenance.status(etcd.clientUrl(ordinal), t.signal);
    return found !== undefined && status.kind === 'answered';
  });
  assert.ok(found !== undefined);
  return found;
}

/** Promotes `learner` as soon as etcd considers it in sync. */
export async function promoted(t: TestContext, etcd: EtcdUnderContract, learner: EtcdId): Promise<void> {
  await until(async () => {
    const outcome = await etcd.members.promote(etcd.clientUrl(0), learner, t.signal);
    assert.ok(outcome.kind !== 'refused' || outcome.refusal === 'learner-not-ready', inspect(outcome));
    return outcome.kind === 'done';
  });
  await until(async () => !(await statusOf(t, etcd, 1)).isLearner);
}

export async function listOf(t: TestContext, etcd: EtcdUnderContract, ordinal: number): Promise<MemberList> {
  const answer = await etcd.members.listMembers(etcd.clientUrl(ordinal), true, t.signal);
  assert.ok(answer.kind === 'answered', inspect(answer));
  return answer.value;
}

export async function statusOf(
  t: TestContext,
  etcd: EtcdUnderContract,
  ordinal: number,
): Promise<EtcdStatus> {
  const answer = await etcd.maintenance.status(etcd.clientUrl(ordinal), t.signal);
  assert.ok(answer.kind === 'answered', inspect(answer));
  return answer.value;
}

/** Returns the reason of a rejection. Any other outcome is returned as text that matches no reason. */
export function refusalOf(outcome: ChangeOutcome): string {
  return outcome.kind === 'refused' ? outcome.refusal : inspect(outcome);
}
