/** The certificate status while other changes to a cluster are blocked, or while its Secrets are not accessible. */

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { issueCa, issueLeaf } from '../../../../src/adapters/pki/x509-issuer.ts';
import type { EtcdClusterSpec } from '../../../../src/api/types/etcd-cluster.ts';
import {
  certificateProblem,
  reconcileClusterCertificates,
} from '../../../../src/operator/cluster/reconcile/reconcile-certificates.ts';
import { evaluateAllConditions } from '../../../../src/operator/cluster/status/conditions/evaluate-all-conditions.ts';
import { failureOf } from '../../../../src/operator/cluster/status/conditions/failed-phase-cause.ts';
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
    /** Reconciles a cluster without a StatefulSet. Returns the reasons of its problem and of the phase `Failed`. */
    create: async () => {
      const { observed, plan } = start.withoutSet().withoutPods();
      const { result } = await reconcileClusterCertificates(
        deps,
        { ...around, ...observed, ...unused },
        plan,
        t.signal,
      );
      const problem = result?.problem;
      const failure = failureOf(observed, { ...plan, certificates: result, ...(problem && { problem }) });
      return [problem?.reason, failure?.reason];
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

describe('a new cluster whose Secrets cannot be written', () => {
  const CASES = [
    ['the garbage collector has removed a Secret', { kind: 'not-found', message: 'not found' }, false],
    ['a Secret has changed', { kind: 'conflict', reason: 'Conflict', message: 'modified' }, false],
    ['the API server does not respond', { kind: 'unknown', why: 'timeout' }, false],
    ['the API server is busy', { kind: 'refused', status: 429, reason: '', message: 'busy' }, false],
    ['a quota is exceeded', { kind: 'refused', status: 403, reason: '', message: 'exceeded quota: x' }, true],
    ['a policy denies them', { kind: 'refused', status: 422, reason: 'Invalid', message: 'denied' }, true],
  ] as const;

  for (const [what, failure, hasFailed] of CASES) {
    it(`has ${hasFailed ? '' : 'not '}failed if ${what}`, async (t) => {
      const { create, records } = await anOperator(t);
      records.read = async () => ({ kind: 'not-found', message: 'not found' });
      records.create = async () => failure;
      assert.deepEqual(await create(), [
        'CertificatesDelayed',
        hasFailed ? 'CertificatesDelayed' : undefined,
      ]);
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
