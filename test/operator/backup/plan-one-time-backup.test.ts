import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { asExternalReason } from '../../../src/api/condition-reasons.ts';
import { type ObservedBackup, planBackup } from '../../../src/operator/backup/plan-one-time-backup.ts';
import { aResolvedBackup } from '../../resources/backup/resolved-backup-fixture.ts';

const NOW_MS = Date.parse('2026-03-01T12:00:00Z');
const CLUSTER = aResolvedBackup().cluster;

function observed(changes: Partial<ObservedBackup> = {}): ObservedBackup {
  return {
    nowMs: NOW_MS,
    createdAtMs: NOW_MS,
    problem: undefined,
    generation: 1,
    spec: { clusterName: 'demo', storageType: 'Local', local: { claimName: 'backups' } },
    invalid: undefined,
    status: {},
    job: undefined,
    isCarriedOut: false,
    cluster: CLUSTER,
    ...changes,
  };
}

/** Returns the phase, reason and message of the planned status. */
function reportOf(changes: Partial<ObservedBackup>): readonly (string | undefined)[] {
  const plan = planBackup(observed(changes));
  assert.ok(plan.kind === 'report');
  const [condition] = plan.status.conditions ?? [];
  return [plan.status.phase, condition?.reason, condition?.message];
}

describe('an EtcdBackup', () => {
  it('starts its Job once the cluster exists, and then waits', () => {
    assert.deepEqual(planBackup(observed()), { kind: 'start', cluster: CLUSTER });
    assert.deepEqual(planBackup(observed({ job: { failure: undefined, isComplete: false } })), {
      kind: 'wait',
    });
  });

  it('that a schedule created is left to the schedule’s Job', () => {
    assert.deepEqual(planBackup(observed({ isCarriedOut: true })), { kind: 'wait' });
  });

  it('has failed if its Job ends or disappears without a result', () => {
    assert.deepEqual(reportOf({ job: { failure: undefined, isComplete: true } }).slice(0, 2), [
      'Failed',
      'JobFailed',
    ]);
    assert.deepEqual(reportOf({ isCarriedOut: true, createdAtMs: NOW_MS - 61_000 }).slice(0, 2), [
      'Failed',
      'JobFailed',
    ]);
  });

  it('says why its Pod cannot start', () => {
    const problem = { reason: 'PodWaits', message: 'No node.' } as const;
    assert.deepEqual(reportOf({ job: { failure: undefined, isComplete: false }, problem }), [
      'Pending',
      'PodWaits',
      'No node.',
    ]);
  });

  it('waits for a missing cluster, and reports that once', () => {
    const [phase, reason] = reportOf({ cluster: undefined });
    assert.deepEqual([phase, reason], ['Pending', 'ClusterMissing']);
    const plan = planBackup(observed({ cluster: undefined }));
    assert.ok(plan.kind === 'report');
    assert.deepEqual(planBackup(observed({ cluster: undefined, status: plan.status })), { kind: 'wait' });
  });

  it('fails with the last error of its Job once Kubernetes stops retrying', () => {
    const refused = {
      type: 'Ready',
      status: 'False',
      reason: asExternalReason('StoreForbidden'),
      message: 's3://backups/x: the access key is not known there: correct the Secret.',
      lastTransitionTime: '2026-03-01T11:59:00Z',
    } as const;
    const job = { failure: 'Job has reached the specified backoff limit', isComplete: false };
    const [phase, reason, message] = reportOf({
      job,
      problem: refused,
      status: { phase: 'Running', conditions: [refused] },
    });
    assert.deepEqual([phase, reason], ['Failed', 'StoreForbidden']);
    assert.match(message ?? '', /correct the Secret\. Kubernetes has stopped retrying\.$/);
    assert.deepEqual(reportOf({ job }).slice(0, 2), ['Failed', 'JobFailed']);
    const plan = planBackup(observed({ job, status: { phase: 'Running', conditions: [refused] } }));
    const [condition] = (plan.kind === 'report' && plan.status.conditions) || [];
    assert.equal(condition?.lastTransitionTime, refused.lastTransitionTime, 'Ready was already False');
  });

  it('with an invalid spec fails without starting a Job', () => {
    const [phase, reason, message] = reportOf({ invalid: 'spec.s3 is missing; correct the spec' });
    assert.deepEqual(
      [phase, reason, message],
      ['Failed', 'SpecInvalid', 'spec.s3 is missing; correct the spec.'],
    );
  });

  it('is deleted once its ttl has passed since completion', () => {
    const { spec } = observed();
    const status = { phase: 'Completed', completionTime: '2026-03-01T11:00:00Z' } as const;
    assert.deepEqual(planBackup(observed({ status })), { kind: 'finished' });
    assert.deepEqual(planBackup(observed({ status, spec: { ...spec, ttl: '1h' } })), { kind: 'delete' });
    assert.deepEqual(planBackup(observed({ status, spec: { ...spec, ttl: '2h' } })), {
      kind: 'finished',
      deleteAtMs: NOW_MS + 3_600_000,
    });
  });
});
