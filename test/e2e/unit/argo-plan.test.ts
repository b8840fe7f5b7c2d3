import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healthOf, planSync } from '../support/argo-plan.ts';

const manifest = (kind: string, name: string, annotations: object = {}): string =>
  JSON.stringify({ kind, metadata: { name, annotations } });
const plan = (...manifests: string[]) => planSync(manifests.join('\n---\n'));

test('a sync orders objects by phase, wave, kind and name, and skips rollback hooks', () => {
  const steps = plan(
    manifest('Certificate', 'custom'),
    manifest('Job', 'setup'),
    manifest('StatefulSet', 'members'),
    manifest('Job', 'after', { 'helm.sh/hook': 'post-upgrade' }),
    manifest('Job', 'prepare', { 'helm.sh/hook': 'pre-install,pre-upgrade', 'helm.sh/hook-weight': '-10' }),
    manifest('Job', 'early', { 'helm.sh/hook': 'pre-install', 'helm.sh/hook-weight': '-20' }),
    manifest('Job', 'never', { 'helm.sh/hook': 'pre-rollback' }),
    manifest('Job', 'overridden', { 'helm.sh/hook': 'pre-install', 'argocd.argoproj.io/hook': 'Sync' }),
  );
  assert.deepEqual(
    steps.map(
      ({ phase, wave, tasks }) => `${phase} ${wave}: ${tasks.map(({ object }) => object.metadata.name)}`,
    ),
    [
      'PreSync -20: early',
      'PreSync -10: prepare',
      'Sync 0: members,overridden,setup,custom',
      'PostSync 0: after',
    ],
  );
});

test('a hook is deleted before its creation, unless it has another delete policy', () => {
  const hook = { 'helm.sh/hook': 'pre-install' };
  const steps = plan(
    manifest('Job', 'a', hook),
    manifest('Job', 'b', { ...hook, 'helm.sh/hook-delete-policy': 'hook-succeeded, hook-failed' }),
    manifest('Job', 'c'),
  );
  assert.deepEqual(
    steps.flatMap(({ tasks }) => tasks.map(({ deletePolicies }) => deletePolicies)),
    [['BeforeHookCreation'], ['HookSucceeded', 'HookFailed'], []],
  );
});

test('a Job is progressing until it is complete or has failed', () => {
  const healthWith = (type: string) =>
    healthOf({ kind: 'Job', metadata: {}, spec: {}, status: { conditions: [{ type }] } });
  assert.deepEqual(['FailureTarget', 'Failed', 'Complete'].map(healthWith), [
    'Progressing',
    'Degraded',
    'Healthy',
  ]);
});
