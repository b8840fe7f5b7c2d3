import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { dataIn } from '../../../src/adapters/kube/kube-object.ts';
import { certificatesIn, isSignedBy } from '../../../src/adapters/pki/read-certificate.ts';
import { CLIENT_RELOAD_MS, MISSING_SECRET_GRACE_MS } from '../../../src/operator/tls/plan-ca-rotation.ts';
import type { AnyLiveObject } from '../../support/any-object.ts';
import { aTlsCluster } from './tls-cluster-fixture.ts';

/** The interval at which the reconciler checks operator-issued Secrets again. */
const POLL_MS = 600_000;

function without({ data }: AnyLiveObject, lost: string): unknown {
  return Object.fromEntries(Object.entries(data as object).filter(([key]) => key !== lost));
}

describe('the certificate reconciler after Secrets were lost', () => {
  it('restores a deleted or emptied CA Secret from its cache, so that no member restarts', async (t) => {
    const { reconcile, join, records, textOf, advance } = aTlsCluster(t);
    await reconcile();
    join();
    const before = records.get('demo-ca') as AnyLiveObject;
    for (const damaged of [
      undefined,
      { ...before, data: {} },
      { ...before, data: without(before, 'tls.key') },
    ]) {
      records.put('demo-ca', damaged);
      advance(POLL_MS);
      const result = await reconcile();
      assert.ok(result.kind === 'kept' && result.step.kind === 'rest', JSON.stringify(result));
      assert.deepEqual(records.get('demo-ca')?.['data'], before['data']);
    }
    records.put('demo-ca', undefined);
    for (const name of ['server', 'peer', 'agent', 'client']) {
      records.put(`demo-${name}-tls`, undefined);
    }
    advance(POLL_MS);
    assert.equal((await reconcile()).kind, 'kept');
    assert.ok(isSignedBy(textOf('demo-peer-tls', 'tls.crt'), dataIn(before).get('tls.crt') ?? ''));
  });

  it('keeps trusting a lost CA, and replaces it after the grace period for its Secret (F80)', async (t) => {
    const cluster = aTlsCluster(t);
    await cluster.reconcile();
    for (const _ of [0, 1, 2]) {
      cluster.join();
    }
    const lost = cluster.textOf('demo-ca', 'tls.crt');
    const secret = cluster.records.get('demo-ca');
    cluster.records.put('demo-ca', undefined);
    cluster.restartOperator();
    const waiting = await cluster.reconcile();
    assert.ok(
      waiting.kind === 'kept' && waiting.step.kind === 'rest' && waiting.step.waitingFor === 'Secret',
    );
    assert.equal(cluster.records.get('demo-ca'), undefined, 'the Secret is not replaced yet');
    cluster.records.put('demo-ca', secret);
    const back = await cluster.reconcile();
    assert.ok(back.kind === 'kept' && back.step.kind === 'rest' && back.step.waitingFor === undefined);
    cluster.records.put('demo-ca', undefined);
    cluster.restartOperator();
    await cluster.reconcile();
    cluster.advance(MISSING_SECRET_GRACE_MS);
    await cluster.reconcile();
    const trusted = cluster.textOf('demo-ca', 'ca.crt');
    assert.ok(trusted.includes(lost), 'the lost CA is still trusted');
    assert.equal(certificatesIn(trusted).length, 2);
    for (const member of cluster.members) {
      cluster.restart(member);
      assert.ok(cluster.isMutuallyTrusted());
    }
    cluster.advance(CLIENT_RELOAD_MS);
    await cluster.reconcile();
    assert.ok(!cluster.textOf('demo-ca', 'tls.crt').includes(lost), 'the new CA signs');
  });

  it('creates no certificates while members run if all Secrets and the cache are lost', async (t) => {
    const { reconcile, join, members, records, restartOperator } = aTlsCluster(t);
    await reconcile();
    join();
    for (const name of ['ca', 'server-tls', 'peer-tls', 'agent-tls', 'client-tls']) {
      records.put(`demo-${name}`, undefined);
    }
    restartOperator();
    const lost = await reconcile();
    assert.ok(lost.kind === 'unusable' && lost.problem.reason === 'SecretMissing', JSON.stringify(lost));
    assert.equal(records.get('demo-ca'), undefined);
    members.length = 0;
    assert.equal((await reconcile()).kind, 'kept', 'no running member can be disconnected');
  });

  it('reissues a certificate whose Secret was deleted or corrupted', async (t) => {
    const { reconcile, records, textOf, advance } = aTlsCluster(t);
    await reconcile();
    records.put('demo-peer-tls', undefined);
    advance(POLL_MS);
    await reconcile();
    const corrupted = records.get('demo-server-tls') as AnyLiveObject;
    records.put('demo-server-tls', { ...corrupted, data: { 'tls.crt': 'bm9uc2Vuc2U=' } });
    advance(POLL_MS);
    await reconcile();
    for (const name of ['demo-peer-tls', 'demo-server-tls']) {
      assert.ok(isSignedBy(textOf(name, 'tls.crt'), textOf('demo-ca', 'ca.crt')), name);
    }
  });
});
