import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import type { ObjectPage } from '../../../src/adapters/kube/object-client-interface.ts';
import { findOperators } from '../../../src/plugin/inspect/find-operators.ts';
import type { AnyModel } from '../../support/any-object.ts';

async function secretsAccessWith(args: readonly string[]): Promise<unknown> {
  const deployment = {
    metadata: { name: 'op', namespace: 'etcd', uid: 'u', resourceVersion: '1' },
    spec: { template: { spec: { serviceAccountName: 'operator', containers: [{ args }] } } },
  };
  const api: Parameters<typeof findOperators>[0] = {
    list: async (): Promise<Outcome<ObjectPage<AnyModel>>> => ({
      kind: 'done',
      value: { items: [deployment], resourceVersion: '1', continueToken: undefined },
    }),
    read: () => assert.fail('an unavailable operator has no Lease to check'),
  };
  const operators = await findOperators(api, new AbortController().signal);
  assert.equal(operators?.length, 1);
  return operators[0]?.secretsAccess;
}

describe('findOperators', () => {
  it('reads the role and the ServiceAccount for access to Secrets from the Deployment', async () => {
    assert.deepEqual(await secretsAccessWith(['--workers=8', '--secrets-role=op-secrets']), {
      clusterRole: 'op-secrets',
      serviceAccount: 'etcd:operator',
    });
    assert.equal(await secretsAccessWith(['--workers=8']), undefined);
  });
});
