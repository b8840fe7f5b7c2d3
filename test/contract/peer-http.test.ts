import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createPeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import { createEtcdPerformanceApi } from '../../src/adapters/etcd/read-performance-metrics.ts';
import { createStartupStatusReader } from '../../src/adapters/etcd/startup-status-reader.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import { id } from '../support/member-view-fixture.ts';
import { until } from '../support/poll-until.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { joinedLearner, listOf, promoted, statusOf } from './etcd-api-contract.ts';
import { startRealEtcd } from './real-etcd.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  describe(`the peer port of etcd ${version}`, () => {
    it('reports its version, and lists its members with the same IDs as gRPC', async (t) => {
      const http = createHttpClient();
      t.after(() => http.close());
      const etcd = await startRealEtcd(t, version);
      const peers = createPeerHttp(http);
      const { major, minor } = versionOf(version);
      // The leader sets the cluster version after it has queried all members.
      await until(async () => (await peers.clusterVersion(etcd.peerUrl(0), t.signal)) !== undefined);
      assert.deepEqual(await peers.contact(etcd.peerUrl(0), t.signal), {
        kind: 'answers',
        etcdVersion: version,
        clusterMinor: minor,
      });
      assert.deepEqual(await peers.contact(etcd.peerUrl(1), t.signal), { kind: 'refuses' });
      assert.deepEqual(await peers.clusterVersion(etcd.peerUrl(0), t.signal), { major, minor, patch: 0 });
      assert.equal(await peers.clusterVersion(etcd.peerUrl(1), t.signal), undefined);
      const stats = await createEtcdPerformanceApi(http, etcd.process(0).metricsUrl).read(t.signal);
      assert.ok(stats !== undefined && stats.syncs > 0 && stats.syncSeconds > 0, 'each write is synced');
      assert.equal(stats.lateHeartbeats, 0, 'a single member sends no heartbeats');
      const learner = await joinedLearner(t, etcd, 1);
      const overHttp = await peers.localMembers(etcd.peerUrl(0), t.signal);
      assert.deepEqual(overHttp, { kind: 'answered', value: await listOf(t, etcd, 0) });
      const boot = createStartupStatusReader(http, peers, etcd.process(1).metricsUrl, etcd.peerUrl(1));
      const seen = await boot.read(t.signal);
      assert.ok(seen.kind === 'learner', 'the metrics identify the member as a learner');
      const { memberId, clusterId, isLearner, raftAppliedIndex } = seen.status;
      assert.deepEqual([memberId, isLearner], [learner, true]);
      assert.equal(clusterId, (await statusOf(t, etcd, 0)).clusterId);
      assert.ok(raftAppliedIndex <= (await statusOf(t, etcd, 1)).raftAppliedIndex);
      await promoted(t, etcd, learner);
      await etcd.process(0).stop('SIGKILL');
      assert.equal(
        (await peers.localMembers(etcd.peerUrl(1), t.signal)).kind,
        'answered',
        'the peer port responds without a quorum',
      );
      assert.equal((await boot.read(t.signal)).kind, 'alive', 'a voter is not reported as a learner');
      await etcd.process(1).stop('SIGKILL');
      assert.equal((await boot.read(t.signal)).kind, 'silent');
    });

    it('counts the messages of a running member, and distinguishes removed members from unknown ones', async (t) => {
      const http = createHttpClient();
      t.after(() => http.close());
      const etcd = await startRealEtcd(t, version);
      const learner = await joinedLearner(t, etcd, 1);
      const { clusterId } = await statusOf(t, etcd, 0);
      const counters = createEtcdPerformanceApi(http, etcd.process(0).metricsUrl);
      const received = async () => (await counters.read(t.signal))?.receivedBytes?.get(learner) ?? 0;
      const wasRemoved = (memberId: EtcdId) =>
        createPeerHttp(http).wasRemoved(etcd.peerUrl(0), { clusterId, memberId }, t.signal);

      assert.equal(await wasRemoved(learner), undefined);
      assert.equal(await wasRemoved(id('abc')), false);
      // Without any write, only the answers to heartbeats raise the counter.
      for (let round = 0; round < 3; round++) {
        const before = await received();
        await until(async () => (await received()) > before);
      }
      await etcd.process(1).stop('SIGKILL');
      assert.equal((await etcd.members.remove(etcd.clientUrl(0), learner, t.signal)).kind, 'done');
      assert.equal(await wasRemoved(learner), true);
    });
  });
}
