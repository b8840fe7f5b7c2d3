import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { PeerHttp } from '../../../src/adapters/etcd/peer-http.ts';
import {
  type BootStatus,
  createStartupStatusReader,
} from '../../../src/adapters/etcd/startup-status-reader.ts';
import type { HttpClient, HttpClientResult } from '../../../src/runtime/http-client.ts';
import { CLUSTER, id } from '../../support/member-view-fixture.ts';

const LEARNER = `# HELP etcd_server_is_learner Whether or not this member is a learner. 1 if is, 0 otherwise.
# TYPE etcd_server_is_learner gauge
etcd_server_is_learner 1
etcd_server_proposals_committed_total 1.234567e+06
etcd_server_proposals_applied_total 1.234560e+06
etcd_mvcc_db_total_size_in_bytes 20480
etcd_mvcc_db_total_size_in_use_in_bytes 16384
etcd_server_id{server_id="8211f1d0f64f3269"} 1
`;

function read(
  t: { signal: AbortSignal },
  response: HttpClientResult | string,
  list: 'answers' | 'silent' = 'answers',
): Promise<BootStatus> {
  const answer: HttpClientResult =
    typeof response === 'string'
      ? { kind: 'answered', status: 200, header: () => '', body: response }
      : response;
  const http: HttpClient = { send: async () => answer, close: async () => undefined };
  const peers: PeerHttp = {
    contact: async () => ({ kind: 'silent' }),
    clusterVersion: async () => undefined,
    requestTransfer: async () => undefined,
    wasRemoved: async () => undefined,
    localMembers: async () =>
      list === 'answers'
        ? { kind: 'answered', value: { clusterId: CLUSTER, members: [] } }
        : { kind: 'unknown', why: 'no answer in time' },
  };
  return createStartupStatusReader(http, peers, 'http://m:2381', 'http://m:2380').read(t.signal);
}

describe('the boot status of an etcd whose client port is not open', () => {
  it('is silent or late if the metrics listener returns no metrics', async (t) => {
    assert.deepEqual(await read(t, { kind: 'refused' }), { kind: 'silent' });
    assert.deepEqual(await read(t, { kind: 'unknown', why: 'no answer in time' }), { kind: 'late' });
    const elsewhere: HttpClientResult = { kind: 'answered', status: 404, header: () => '', body: '' };
    assert.deepEqual(await read(t, elsewhere), { kind: 'silent' });
  });

  it('is alive if etcd is not a learner', async (t) => {
    assert.deepEqual(await read(t, 'etcd_server_is_learner 0\n'), { kind: 'alive', hasLeader: false });
    assert.deepEqual(await read(t, ''), { kind: 'alive', hasLeader: false });
  });

  it('is alive with a leader for a voter that is about to open its client port', async (t) => {
    const response = 'etcd_server_is_learner 0\netcd_server_has_leader 1\n';
    assert.deepEqual(await read(t, response), { kind: 'alive', hasLeader: true });
  });

  it('is publishing while a learner has a pending proposal', async (t) => {
    const seen = await read(t, `${LEARNER}etcd_server_proposals_pending 1\n`);
    assert.equal(seen.kind === 'learner' && seen.status.isPublishing, true);
  });

  it('has the IDs and the progress of a learner', async (t) => {
    const seen = await read(t, LEARNER);
    assert.ok(seen.kind === 'learner');
    assert.deepEqual(seen.status, {
      clusterId: CLUSTER,
      memberId: id('8211f1d0f64f3269'),
      isLearner: true,
      leaderId: null,
      version: '',
      raftTerm: 0n,
      raftIndex: 1_234_567n,
      raftAppliedIndex: 1_234_560n,
      dbSizeBytes: 20_480,
      dbSizeInUseBytes: 16_384,
      errors: [],
    });
  });

  it('is only alive while the member ID or cluster ID of a learner is unknown', async (t) => {
    assert.deepEqual(await read(t, LEARNER, 'silent'), { kind: 'alive', hasLeader: false });
    assert.deepEqual(await read(t, 'etcd_server_is_learner 1\n'), { kind: 'alive', hasLeader: false });
  });
});
