import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type ObservedBackup, planBackup } from '../../../src/operator/backup/plan-backup.ts';
import { versionOf } from '../../support/a-render-input.ts';

const NOW_MS = Date.parse('2026-03-01T12:00:00Z');
const CLUSTER = {
  name: 'demo',
  uid: 'uid-c',
  generation: 1,
  version: versionOf('3.6.16'),
  tls: { client: 'plain', peer: 'plain' },
  podTemplate: undefined,
  image: 'quay.io/coreos/etcd:v3.6.16',
  volumeSize: '10Gi',
  storageClassName: undefined,
} as const;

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

/** Phase, reason and message of what is to be said. */
function told(changes: Partial<ObservedBackup>): readonly (string | undefined)[] {
  const plan = planBackup(observed(changes));
  assert.ok(plan.kind === 'report');
  const [condition] = plan.status.conditions ?? [];
  return [plan.status.phase, condition?.reason, condition?.message];
}

describe('an EtcdBackup', () => {
  it('gets its Job as soon as there is a cluster, and then nothing more', () => {
    assert.deepEqual(planBackup(observed()), { kind: 'start', cluster: CLUSTER });
    assert.deepEqual(planBackup(observed({ job: { failure: undefined, isComplete: false } })), {
      kind: 'wait',
    });
  });

  it('that a schedule has made is left to the Job that made it', () => {
    assert.deepEqual(planBackup(observed({ isCarriedOut: true })), { kind: 'wait' });
  });

  it('has failed if its Job ends or disappears without a result', () => {
    assert.deepEqual(told({ job: { failure: undefined, isComplete: true } }).slice(0, 2), [
      'Failed',
      'JobFailed',
    ]);
    assert.deepEqual(told({ isCarriedOut: true, createdAtMs: NOW_MS - 61_000 }).slice(0, 2), [
      'Failed',
      'JobFailed',
    ]);
  });

  it('says why its Pod cannot start', () => {
    const problem = { reason: 'PodWaits', message: 'No node.' };
    assert.deepEqual(told({ job: { failure: undefined, isComplete: false }, problem }), [
      'Pending',
      'PodWaits',
      'No node.',
    ]);
  });

  it('waits for a cluster that is not there, and says so once', () => {
    const [phase, reason] = told({ cluster: undefined });
    assert.deepEqual([phase, reason], ['Pending', 'ClusterMissing']);
    const plan = planBackup(observed({ cluster: undefined }));
    assert.ok(plan.kind === 'report');
    assert.deepEqual(planBackup(observed({ cluster: undefined, status: plan.status })), { kind: 'wait' });
  });

  it('has failed once nobody tries again, with the last reason that its Job gave', () => {
    const refused = {
      type: 'Ready',
      status: 'False',
      reason: 'StoreForbidden',
      message: 's3://backups/x: the access key is not known there: correct the Secret.',
      lastTransitionTime: '2026-03-01T11:59:00Z',
    } as const;
    const job = { failure: 'Job has reached the specified backoff limit', isComplete: false };
    const [phase, reason, message] = told({
      job,
      problem: refused,
      status: { phase: 'Running', conditions: [refused] },
    });
    assert.deepEqual([phase, reason], ['Failed', 'StoreForbidden']);
    assert.match(message ?? '', /correct the Secret\. Kubernetes has stopped retrying\.$/);
    assert.deepEqual(told({ job }).slice(0, 2), ['Failed', 'JobFailed']);
    const plan = planBackup(observed({ job, status: { phase: 'Running', conditions: [refused] } }));
    const [condition] = (plan.kind === 'report' && plan.status.conditions) || [];
    assert.equal(condition?.lastTransitionTime, refused.lastTransitionTime, 'it was not ready before');
  });

  it('that cannot be is refused, and begins nothing', () => {
    const [phase, reason, message] = told({ invalid: 'spec.s3 is missing; correct the spec' });
    assert.deepEqual(
      [phase, reason, message],
      ['Failed', 'SpecInvalid', 'spec.s3 is missing; correct the spec.'],
    );
  });

  it('goes after its ttl, counted from when it was complete, and not before', () => {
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
