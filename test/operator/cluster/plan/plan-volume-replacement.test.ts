import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  planVolumeReplacement,
  whyDataDoesNotFit,
} from '../../../../src/operator/cluster/plan/plan-volume-replacement.ts';
import type { ObservedClaim } from '../../../../src/resources/read/observed-cluster.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

const SMALLER = { storage: { size: '768Mi', updateStrategy: 'Replace' } } as const;

const shrinking = (size = 3) => anObservedCluster(size).withSpec(SMALLER);

function stepOf(
  { observed }: AnObservedCluster,
  changes: Record<number, Partial<ObservedClaim>> = {},
): string {
  const claims = observed.claims.map((claim) => ({ ...claim, ...changes[claim.ordinal] }));
  const step = planVolumeReplacement({ ...observed, claims });
  return 'pod' in step ? `${step.kind} ${step.pod.ordinal}` : step.kind;
}

describe('the replacement of volumes', () => {
  const done = { requestedBytes: 768 * 2 ** 20 };

  it('needs an explicit request', () => {
    assert.equal(stepOf(anObservedCluster().withSpec({ storage: { size: '768Mi' } })), 'none');
  });

  it('takes the followers first and the leader last', () => {
    const steps = [{}, { 2: done }, { 1: done, 2: done }, { 0: done, 1: done, 2: done }].map((changes) =>
      stepOf(shrinking(), changes),
    );
    assert.deepEqual(steps, ['replace 2', 'replace 1', 'replace 0', 'none']);
  });

  it('waits while a member is a learner, is unreachable or has no Pod', () => {
    for (const cluster of [
      shrinking().learner(1),
      shrinking().withUnreachableAgents(1),
      shrinking().withoutPod(1),
    ]) {
      assert.equal(stepOf(cluster), 'waiting');
    }
  });

  it('keeps the Pod of a deleted PVC while another member is down', () => {
    assert.equal(stepOf(shrinking(), { 2: { deleting: true } }), 'release 2');
    assert.equal(stepOf(shrinking().learner(1), { 2: { deleting: true } }), 'waiting');
  });

  it('never deletes the only copy of the data, or a copy during an alarm', () => {
    assert.equal(stepOf(shrinking(1)), 'unsafe');
    assert.notEqual(
      stepOf(shrinking().withAgentStatus(1, { etcd: { errors: ['alarm:CORRUPT'] } })).split(' ')[0],
      'replace',
    );
  });

  it('is refused if the database does not fit', () => {
    const holding = (dbSizeBytes: number) =>
      shrinking().withAgentStatus(0, { etcd: { dbSizeBytes } }).observed;
    assert.equal(whyDataDoesNotFit(holding(2 ** 20)), undefined);
    assert.match(whyDataDoesNotFit(holding(500 * 2 ** 20)) ?? '', /500 MiB/);
  });
});
