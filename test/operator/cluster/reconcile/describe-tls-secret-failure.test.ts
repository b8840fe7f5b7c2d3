import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { certificateProblem } from '../../../../src/operator/cluster/reconcile/reconcile-certificates.ts';

const FORBIDDEN = { kind: 'forbidden', message: 'secrets "demo-ca" is forbidden' } as const;

describe('an operator without access to Secrets', () => {
  it('reports the command that grants access, with the names of its own installation', () => {
    const secretsAccess = { clusterRole: 'etcd-op-secrets', serviceAccount: 'infra:etcd-op' };
    const { reason, message } = certificateProblem(FORBIDDEN, 'shop', secretsAccess);
    assert.equal(reason, 'SecretsForbidden');
    assert.match(
      message,
      /kubectl --namespace shop create rolebinding etcd-op-secrets --clusterrole=etcd-op-secrets --serviceaccount=infra:etcd-op$/,
    );
  });

  it('reports the required permissions if it does not know those names, for example outside of the cluster', () => {
    const { message } = certificateProblem(FORBIDDEN, 'shop', undefined);
    assert.match(message, /namespace shop, .*RoleBinding.*get, create and update on secrets/);
  });
});
