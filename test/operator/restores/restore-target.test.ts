import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { targetOf } from '../../../src/operator/restores/restore-target.ts';
import { formed } from '../../support/a-member-view.ts';
import { anAgentStatus } from '../../support/an-agent-status.ts';
import { aNewCluster, anObservedCluster } from '../../support/an-observed-cluster.ts';

describe('a cluster that gets the data of a restore', () => {
  const whole = anObservedCluster(3);
  const replaced = whole.recorded({ ...formed(), generation: 2 });

  it('has no Pod that is outdated, and is whole, before anything was replaced', () => {
    const { outdatedPods, isWhole } = targetOf(whole.observed);
    assert.deepEqual([outdatedPods, isWhole], [[], true]);
  });

  it('has to restart every member that runs the data of before, whether that serves or only starts', () => {
    const starting = replaced.word(1, { etcd: { state: 'starting', clusterId: null, memberId: null } });
    const { outdatedPods, isWhole } = targetOf(starting.observed);
    assert.deepEqual([outdatedPods, isWhole], [['demo-0', 'demo-1', 'demo-2'], false]);
  });

  it('waits for agents of an earlier release, and not for Pods that find no node', () => {
    const pending = whole.pod(1, { agent: { kind: 'never' }, nodeName: undefined, ready: false });
    const able = pending.word(0, { canRestore: true });
    assert.deepEqual(targetOf(able.observed).unablePods, ['demo-2']);
    const old = able.word(2, { canRestore: true }).pod(1, { revision: 'old' });
    assert.deepEqual(targetOf(old.observed).unablePods, ['demo-1']);
  });

  it('does not take what a Pod of before has said for the word of its successor', () => {
    const { outdatedPods } = targetOf(replaced.pod(1, { uid: 'another' }).observed);
    assert.deepEqual(outdatedPods, ['demo-0', 'demo-2']);
  });

  it('lets members be that run what counts again, though they could not read so when they started', () => {
    const present = {
      kind: 'present',
      resourceVersion: '7',
      returned: { generation: 3, fromGeneration: 1 },
    } as const;
    const back = whole.withRecord({ ...present, record: { ...formed(), generation: 3 } });
    assert.deepEqual(targetOf(back.observed).outdatedPods, []);
    const { data } = anAgentStatus({ ordinal: 1 });
    assert.ok(data);
    const other = back.word(1, { data: { ...data, generation: 2 } });
    assert.deepEqual(targetOf(other.observed).outdatedPods, ['demo-1']);
    const later = whole.withRecord({ ...present, record: { ...formed(), generation: 4 } });
    assert.deepEqual(targetOf(later.observed).outdatedPods, ['demo-0', 'demo-1', 'demo-2']);
  });

  it('leaves alone whom the agent holds at the gate: it sets the old data aside itself', () => {
    const held = replaced.word(1, { etcd: { state: 'at-gate', clusterId: null, memberId: null } });
    assert.deepEqual(targetOf(held.observed).outdatedPods, ['demo-0', 'demo-2']);
  });
});

describe('the certificates of a cluster that gets the data of a restore', () => {
  const security = { tls: { enabled: true } };
  const fresh = aNewCluster().wanting({ security });
  const pending = {
    type: 'TLSReady',
    status: 'False',
    reason: 'IssuerPending',
    message: 'cert-manager has not issued them.',
    lastTransitionTime: '2026-01-01T00:00:00Z',
  } as const;

  it('are awaited until the operator has been at a new cluster, and while it says that they are missing', () => {
    assert.equal(targetOf(fresh.observed).whyNoCertificates, 'They are not issued yet.');
    for (const reason of [pending.reason, 'CertificateUnusable']) {
      const told = fresh.remembering({ conditions: [{ ...pending, reason }] });
      assert.equal(targetOf(told.observed).whyNoCertificates, pending.message);
    }
    assert.equal(targetOf(fresh.written().observed).whyNoCertificates, undefined);
  });

  it('are not awaited in plain text, nor where members run with those of before', () => {
    assert.equal(targetOf(aNewCluster().observed).whyNoCertificates, undefined);
    const running = anObservedCluster(3)
      .wanting({ security })
      .remembering({ conditions: [pending] });
    assert.equal(targetOf(running.observed).whyNoCertificates, undefined);
  });
});
