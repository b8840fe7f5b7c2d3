/** The certificate status while all other changes to a cluster are blocked. */

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { issueCa, issueLeaf } from '../../../../src/adapters/pki/x509-issuer.ts';
import type { EtcdClusterSpec } from '../../../../src/api/types/etcd-cluster.ts';
import {
  certificateProblem,
  reconcileClusterCertificates,
} from '../../../../src/operator/cluster/reconcile/reconcile-certificates.ts';
import { evaluateAllConditions } from '../../../../src/operator/cluster/status/conditions/evaluate-all-conditions.ts';
import { CertificateReconciler } from '../../../../src/operator/tls/certificate-reconciler.ts';
import { OperatorClientCertificates } from '../../../../src/operator/tls/operator-client-certificates.ts';
import { fakeRecords } from '../../../adapters/controller-runtime/election/fake-records.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { seededRandom } from '../../../support/test-seed.ts';

const KEY = 'default/demo';
const DAY_MS = 86_400_000;
const TLS = { client: 'tls', peer: 'tls' } as const;
const SECURE: EtcdClusterSpec = { security: { tls: {} } };

/** Creates an operator that has issued a cluster's certificates and then only renews them. */
async function anOperator(t: TestContext) {
  const records = fakeRecords();
  const start = anObservedCluster(3).withTls(TLS).withSpec(SECURE);
  let nowMs = start.observed.nowMs;
  const common = { secrets: records, issuer: { ca: issueCa, leaf: issueLeaf }, nowMs: () => nowMs };
  const writer = { apply: async () => ({ kind: 'not-found', message: 'no such kind' }) as const };
  const deps = {
    reconciler: new CertificateReconciler({ ...common, writer, random: seededRandom }),
    identities: new OperatorClientCertificates(common),
    clusterDomain: 'cluster.local',
    secretsAccess: undefined,
    requeueAt: () => {},
  };
  t.after(() => deps.identities.close());
  const around = { key: KEY, namespace: 'default', name: 'demo', uid: 'uid-1' };
  const unused = {
    claimTemplates: undefined,
    olderClaims: [],
    markOf: () => undefined,
    hasPodLeft: () => false,
  };
  await reconcileClusterCertificates(
    deps,
    { ...around, ...start.observed, ...unused, pods: [] },
    start.plan,
    t.signal,
  );
  return {
    records,
    /**
     * Advances by `days`. Returns the reasons of the blocked plan and of TLSReady, and the number of known
     * certificates.
     */
    renewAfter: async (days: number, spec: EtcdClusterSpec) => {
      nowMs += days * DAY_MS;
      const { observed, plan } = start.later(nowMs - start.observed.nowMs).withSpec(spec);
      const outcome = await reconcileClusterCertificates(
        deps,
        { ...around, ...observed, ...unused },
        plan,
        t.signal,
      );
      const findings = evaluateAllConditions(observed, {
        ...plan,
        certificates: outcome.result,
      });
      const ready = findings.find(({ type }) => type === 'TLSReady');
      return [plan.blocked?.reason, ready?.reason, outcome.result?.expiries.length];
    },
  };
}

const BLOCKED_SPECS: readonly (readonly [reason: string, spec: EtcdClusterSpec])[] = [
  ['Paused', { ...SECURE, pause: true }],
  ['SpecInvalid', { ...SECURE, version: '3.4.0' }],
];

describe('a cluster whose plan is blocked', () => {
  for (const [reason, spec] of BLOCKED_SPECS) {
    it(`still has its certificates reported and renewed (${reason})`, async (t) => {
      const { renewAfter, records } = await anOperator(t);
      assert.deepEqual(await renewAfter(1, spec), [reason, 'Encrypted', 5]);
      assert.deepEqual(await renewAfter(60, spec), [reason, 'Encrypted', 5]);
      assert.deepEqual(
        await renewAfter(88, spec),
        [reason, 'Encrypted', 5],
        'the original certificates have expired',
      );
      records.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'secrets is forbidden' };
      assert.deepEqual(await renewAfter(1, spec), [reason, 'SecretsForbidden', 5], 'expiry is still tracked');
    });
  }
});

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
    assert.match(message, /namespace shop, .*RoleBinding.*get, create, update and delete on secrets/);
  });
});
