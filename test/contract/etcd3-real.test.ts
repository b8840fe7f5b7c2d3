import assert from 'node:assert/strict';
import { connect, createServer } from 'node:net';
import { describe, it } from 'node:test';
import { Etcd3 } from 'etcd3';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import { until } from '../support/poll-until.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { joinedLearner, listOf, promoted, refusalOf, statusOf } from './etcd-api-contract.ts';
import { startRealEtcd } from './real-etcd.ts';

describe('a real etcd', () => {
  for (const version of TRIED_ETCD_VERSIONS) {
    it(`${version} disarms its NOSPACE alarm on request`, async (t) => {
      const etcd = await startRealEtcd(t, version, { 'quota-backend-bytes': 65_536 });
      const client = new Etcd3({ hosts: etcd.clientUrl(0) });
      t.after(() => client.close());
      await until(async () => {
        const written = await client
          .put('big')
          .value('x'.repeat(16_384))
          .exec()
          .then(
            () => true,
            () => false,
          );
        return !written && (await statusOf(t, etcd, 0)).errors.some((error) => error.includes('NOSPACE'));
      });
      const disarmed = await etcd.maintenance.disarmAlarms(etcd.clientUrl(0), 'NOSPACE', t.signal);
      assert.deepEqual(disarmed, { kind: 'answered', value: undefined });
      assert.deepEqual((await statusOf(t, etcd, 0)).errors, []);
      const again = await etcd.maintenance.disarmAlarms(etcd.clientUrl(0), 'NOSPACE', t.signal);
      assert.equal(again.kind, 'answered', 'disarming succeeds if there is no alarm');
    });

    it(`${version} counts the space that a compaction freed when the compaction is flushed`, async (t) => {
      const etcd = await startRealEtcd(t, version);
      const client = new Etcd3({ hosts: etcd.clientUrl(0) });
      t.after(() => client.close());
      for (let count = 0; count < 20; count++) {
        await client.put('big').value('x'.repeat(500_000));
      }
      await client.kv.compact({ revision: 21 });
      await until(async () => {
        await etcd.maintenance.flushCompaction(etcd.clientUrl(0), t.signal);
        const { dbSizeBytes, dbSizeInUseBytes } = await statusOf(t, etcd, 0);
        return dbSizeBytes > 10_000_000 && dbSizeInUseBytes < 1_000_000;
      });
    });
  }

  it('rejects the removal of a started voter if the other voter never started', async (t) => {
    const etcd = await startRealEtcd(t, DEFAULT_ETCD_VERSION);
    const client = new Etcd3({ hosts: etcd.clientUrl(0) });
    t.after(() => client.close());
    const self = (await statusOf(t, etcd, 0)).memberId;
    await client.cluster.memberAdd({ peerURLs: [etcd.peerUrl(1)] });
    assert.equal(
      refusalOf(await etcd.members.remove(etcd.clientUrl(0), self, t.signal)),
      'not-enough-started',
    );
  });

  it('causes a timeout at our deadline if it drops a change', async (t) => {
    const etcd = await startRealEtcd(t, DEFAULT_ETCD_VERSION, { 'strict-reconfig-check': false });
    await promoted(t, etcd, await joinedLearner(t, etcd, 1));
    etcd.freeze(1);
    const outcome = await etcd.members.addLearner(etcd.clientUrl(0), etcd.peerUrl(2), t.signal);
    assert.ok(outcome.kind === 'unknown');
    // The gRPC client, the gRPC server and etcd all enforce the deadline. Any of them can report it first.
    assert.match(outcome.why, /Deadline exceeded|Call cancelled|request timed out/i);
    etcd.thaw(1);
    await until(async () => {
      const list = await etcd.members.listMembers(etcd.clientUrl(0), true, t.signal);
      return list.kind === 'answered' && list.value.members.length === 3;
    });
  });

  it('reports no leader without a quorum', async (t) => {
    const etcd = await startRealEtcd(t, DEFAULT_ETCD_VERSION);
    await promoted(t, etcd, await joinedLearner(t, etcd, 1));
    await etcd.process(1).stop('SIGKILL');
    await until(async () => (await statusOf(t, etcd, 0)).leaderId === null);
    const list = await etcd.members.listMembers(etcd.clientUrl(0), true, t.signal);
    assert.equal(list.kind, 'unknown');
  });

  it('can be called immediately after many timeouts, because there is no circuit breaker', async (t) => {
    const etcd = await startRealEtcd(t, DEFAULT_ETCD_VERSION);
    etcd.freeze(0);
    const calls = Array.from({ length: 20 }, () => etcd.maintenance.status(etcd.clientUrl(0), t.signal));
    assert.ok((await Promise.all(calls)).every((answer) => answer.kind === 'unknown'));
    etcd.thaw(0);
    assert.equal((await etcd.maintenance.status(etcd.clientUrl(0), t.signal)).kind, 'answered');
  });

  it('is reachable again after its port was closed', async (t) => {
    const etcd = await startRealEtcd(t, DEFAULT_ETCD_VERSION);
    const dead = `http://${etcd.address(1)}:2379`;
    for (let attempt = 0; attempt < 20; attempt++) {
      assert.equal((await etcd.maintenance.status(dead, t.signal)).kind, 'unknown');
    }
    const proxy = createServer((socket) => {
      const upstream = connect(2379, etcd.address(0));
      socket.pipe(upstream).pipe(socket);
      socket.on('error', () => upstream.destroy());
      upstream.on('error', () => socket.destroy());
      socket.once('close', () => upstream.destroy());
    });
    proxy.listen(2379, etcd.address(1));
    await until(async () => (await etcd.maintenance.status(dead, t.signal)).kind === 'answered');
    const list = await etcd.members.listMembers(dead, true, t.signal);
    assert.deepEqual(list, { kind: 'answered', value: await listOf(t, etcd, 0) });
    proxy.close();
  });
});
