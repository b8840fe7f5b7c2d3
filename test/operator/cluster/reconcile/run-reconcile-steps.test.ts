import assert from 'node:assert/strict';
import { it } from 'node:test';
import { failed } from '../../../../src/operator/cluster/reconcile/run-reconcile-steps.ts';

it('waits without a problem in a terminating namespace, and reports any other rejection', () => {
  const refused = { kind: 'refused', status: 403, reason: 'Forbidden' } as const;
  const message =
    'serviceaccounts "demo-agent" is forbidden: unable to create new content in namespace shop because it is being terminated';
  assert.equal(failed('ServiceAccount demo-agent', { ...refused, message }).kind, 'wait');
  const other = failed('ServiceAccount demo-agent', { ...refused, message: 'exceeded quota: compute' });
  assert.ok(other.kind === 'failed');
  assert.equal(other.problem?.reason, 'ObjectRefused');
});
