import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planCleanup } from '../../../src/operator/backup/clean-up-jobs.ts';
import { jobProblem, stuckObjects } from '../../../src/operator/backup/diagnose-stuck-backup-pods.ts';
import type { CachedJobPod } from '../../../src/operator/backup/parse-jobs-and-deployments.ts';
import { readJob, readJobPod } from '../../../src/operator/backup/parse-jobs-and-deployments.ts';
import { jobPodLabelsOf } from '../../../src/resources/labels.ts';
import { timestampOf } from '../../../src/runtime/timestamp.ts';

const NOW_MS = Date.parse('2026-03-02T12:00:00Z');
const ago = (seconds: number): string => timestampOf(NOW_MS - seconds * 1_000);
const JOB_OBJECT = {
  metadata: { name: 'one', uid: 'job', resourceVersion: '1', creationTimestamp: ago(60) },
};
const SECRET_ERROR = JSON.stringify({ reason: 'SecretMissing', message: 'the Secret aws does not exist.' });

function aPod(status: object, { ageSeconds = 60, spec = {} } = {}): CachedJobPod {
  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'one', uid: 'job' }];
  const metadata = {
    name: 'one-x',
    uid: 'pod',
    resourceVersion: '1',
    creationTimestamp: ago(ageSeconds),
    ownerReferences,
  };
  return readJobPod({
    metadata: { ...metadata, labels: jobPodLabelsOf('demo', 'one', 'backup') },
    spec: { containers: [], ...spec },
    status,
  });
}

function exited(phase: string, exitCode: number, more = {}): object {
  return {
    phase,
    containerStatuses: [
      { name: 'backup', state: { terminated: { exitCode, finishedAt: ago(20), ...more } } },
    ],
  };
}

describe('the problem of a Job', () => {
  const problemOf = (pods: readonly CachedJobPod[], warned?: string) => {
    const warningOf = (uid: string) =>
      uid === warned ? { reason: 'Failed', message: 'exceeded quota' } : undefined;
    const problem = jobProblem('The Job', readJob(JOB_OBJECT), undefined, { pods, nowMs: NOW_MS, warningOf });
    return problem && `${problem.reason}: ${problem.message}`;
  };

  it('is what its container reported, or how it was killed', () => {
    assert.equal(
      problemOf([aPod(exited('Failed', 3, { message: SECRET_ERROR }))]),
      'SecretMissing: The Job one failed: the Secret aws does not exist.',
    );
    assert.match(
      problemOf([aPod(exited('Failed', 137, { reason: 'OOMKilled' }))]) ?? '',
      /^OOMKilled: .*raise the memory limit/,
    );
    assert.match(
      problemOf([aPod({ ...exited('Failed', 137), reason: 'Evicted', message: 'Low on disk' })]) ?? '',
      /^Evicted: .*Low on disk/,
    );
  });

  it('is why its Pod cannot be created, scheduled or started', () => {
    const unschedulable = {
      phase: 'Pending',
      conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: 'no node' }],
    };
    assert.equal(problemOf([aPod(unschedulable)]), 'PodWaits: The Job one cannot start: no node.');
    assert.equal(problemOf([aPod(unschedulable, { ageSeconds: 5 })]), undefined);
    assert.equal(problemOf([], 'job'), 'PodWaits: The Job one cannot start: exceeded quota.');
    assert.equal(
      problemOf([aPod({ phase: 'Pending' })], 'pod'),
      'PodWaits: The Job one cannot start: exceeded quota.',
    );
    assert.deepEqual(
      stuckObjects([readJob(JOB_OBJECT)], [aPod({ phase: 'Pending' })], NOW_MS).map(({ uid }) => uid),
      ['pod'],
    );
  });
});

describe('the operator', () => {
  const cleanup = (status: object, minor = 34, spec = {}) =>
    planCleanup(aPod(status, { spec }), minor, NOW_MS).kind;

  it('ends a Job whose Pod does not terminate, as on a dead node', () => {
    const deleted = (phase: string, agoMs: number) =>
      planCleanup({ ...aPod({ phase }), isDeleted: true, endsByMs: NOW_MS - agoMs }, 34, NOW_MS).kind;
    assert.deepEqual(
      [deleted('Running', 0), deleted('Running', 60_000), deleted('Failed', 60_000)],
      ['wait', 'delete-job', 'none'],
    );
  });

  it('ends a Job whose sidecar outlives its task, and lets a failed attempt be retried', () => {
    assert.deepEqual(
      [0, 1, 3].map((code) => cleanup(exited('Running', code))),
      ['delete-job', 'delete-pod', 'delete-job'],
    );
    assert.equal(cleanup(exited('Running', 0, { finishedAt: ago(2) })), 'wait');
    assert.deepEqual([cleanup({ phase: 'Running' }), cleanup(exited('Succeeded', 0))], ['none', 'none']);
  });

  it('deletes a failed Pod only if it holds a work volume', () => {
    assert.equal(cleanup(exited('Failed', 1)), 'none');
    assert.equal(
      cleanup(exited('Failed', 1), 34, { volumes: [{ name: 'work', ephemeral: {} }] }),
      'delete-pod',
    );
  });

  it('stops the retries of a permanent error if Kubernetes has no failure policy', () => {
    assert.deepEqual(
      [25, 26].map((minor) => cleanup(exited('Failed', 3), minor)),
      ['delete-job', 'none'],
    );
  });
});
