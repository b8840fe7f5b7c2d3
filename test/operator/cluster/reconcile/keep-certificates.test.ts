/** What status says of certificates while nothing of a cluster is changed. */

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { issueCa, issueLeaf } from '../../../../src/adapters/pki/x509-issuer.ts';
import type { EtcdClusterSpec } from '../../../../src/api/types/etcd-cluster.ts';
import {
  keepCertificates,
  renewCertificates,
} from '../../../../src/operator/cluster/reconcile/keep-certificates.ts';
import { findingsOf } from '../../../../src/operator/cluster/status/conditions/findings.ts';
import { CertificateKeeper } from '../../../../src/operator/tls/certificate-keeper.ts';
import { OperatorIdentities } from '../../../../src/operator/tls/operator-identities.ts';
import { fakeRecords } from '../../../adapters/controller-runtime/election/fake-records.ts';
import { anObservedCluster, version } from '../../../support/an-observed-cluster.ts';
import { seededRandom } from '../../../support/test-seed.ts';

const KEY = 'default/demo';
const DAY_MS = 86_400_000;
const VERSION = version('3.6.16');
const TLS = { client: 'tls', peer: 'tls' } as const;
const SECURE: EtcdClusterSpec = { security: { tls: {} } };

/** An operator that has made the certificates of a cluster, and then only looks at it. */
async function anOperator(t: TestContext) {
  const records = fakeRecords();
  const start = anObservedCluster(3).set({ tls: TLS }).wanting(SECURE);
  let nowMs = start.observed.nowMs;
  const common = { secrets: records, issuer: { ca: issueCa, leaf: issueLeaf }, nowMs: () => nowMs };
  const writer = { apply: async () => ({ kind: 'not-found', message: 'no such kind' }) as const };
  const deps = {
    certificates: new CertificateKeeper({ ...common, writer, random: seededRandom }),
    identities: new OperatorIdentities(common),
    clusterDomain: 'cluster.local',
    secretsAccess: undefined,
  };
  t.after(() => deps.identities.forget(KEY));
  const around = { key: KEY, namespace: 'default', name: 'demo', uid: 'uid-1' };
  const unused = {
    claimTemplates: undefined,
    olderClaims: [],
    markOf: () => undefined,
    hasPodLeft: () => false,
  };
  await keepCertificates(deps, { ...around, ...start.observed, ...unused }, VERSION, t.signal);
  return {
    records,
    /** What is said of TLS after `days`, and how many certificates are known. */
    lookAfter: async (days: number, spec: EtcdClusterSpec) => {
      nowMs += days * DAY_MS;
      const { observed, plan } = start.later(nowMs - start.observed.nowMs).wanting(spec);
      const kept = await renewCertificates(deps, { ...around, ...observed, ...unused }, VERSION, t.signal);
      const findings = findingsOf(observed, { ...plan, ...(kept === undefined ? {} : { tls: kept.result }) });
      const ready = findings.find(({ type }) => type === 'TLSReady');
      return [plan.blocked?.reason, ready?.reason, kept?.result.expiries.length];
    },
  };
}

const STANDSTILLS: readonly (readonly [reason: string, spec: EtcdClusterSpec])[] = [
  ['Paused', { ...SECURE, pause: true }],
  ['SpecInvalid', { ...SECURE, version: '3.4.0' }],
];

describe('a cluster in which nothing is changed', () => {
  for (const [reason, spec] of STANDSTILLS) {
    it(`has certificates that are told of truly, and renewed (${reason})`, async (t) => {
      const { lookAfter, records } = await anOperator(t);
      assert.deepEqual(await lookAfter(1, spec), [reason, 'Encrypted', 5]);
      assert.deepEqual(await lookAfter(60, spec), [reason, 'Encrypted', 5]);
      assert.deepEqual(await lookAfter(88, spec), [reason, 'Encrypted', 5], 'the first ones have expired');
      records.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'secrets is forbidden' };
      assert.deepEqual(await lookAfter(1, spec), [reason, 'SecretsForbidden', 5], 'they expire all the same');
    });
  }
});
