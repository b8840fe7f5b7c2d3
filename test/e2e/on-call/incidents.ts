/** The incidents of the on-call test, each with its cause, alert, diagnosis and resolution. */

import type { EtcdClusterSpec } from '../../../src/api/types/etcd-cluster.ts';
import type { Cause } from '../../../src/resources/diagnosis/look-up-problem-advice.ts';
import { applyBackup, KEY, put } from '../support/backup-steps.ts';
import { CERTIFICATES_BINDING } from '../support/certificates-binding.ts';
import { replacePods } from '../support/replace-pods.ts';
import { resourcesWith } from '../support/resources.ts';
import { applyS3Credentials, startS3Store } from '../support/s3-store.ts';
import { TLS } from '../support/security-mode.ts';
import type { DesiredState } from '../support/settled.ts';
import { signalContainer } from '../support/signal-container.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import type { TestNamespace } from '../support/testbed.ts';

export type Incident = {
  readonly what: string;
  /** The cluster is healthy before the incident, unless `neverStarts` is set. */
  readonly spec: EtcdClusterSpec;
  readonly neverStarts?: true;
  /** Runs before the cluster is created. */
  readonly prepare?: (space: TestNamespace) => Promise<unknown>;
  readonly begin?: (cluster: TestCluster) => Promise<unknown>;
  readonly alert: string;
  /** The `diagnosis` of the first problem in `kubectl etcd why -o json`. */
  readonly diagnosis: Cause;
  /** The facts that the first line of `kubectl etcd why` must contain. */
  readonly cause: RegExp;
  /** The answer to the confirmation prompt of the suggested command. */
  readonly answer?: string;
  /** The expected output, if the suggested command only shows information. */
  readonly shown?: RegExp;
  /** The manual fix that follows from that output. */
  readonly fix?: (cluster: TestCluster) => Promise<unknown>;
  readonly settled: DesiredState;
};

/** The requests are small, because a dozen clusters run at the same time. */
const SMALL = { requests: { cpu: '20m', memory: '48Mi' }, limits: { memory: '256Mi' } };
const ONE: EtcdClusterSpec = { size: 1, resources: SMALL };
const THREE: EtcdClusterSpec = { size: 3, resources: SMALL };
const VERSION = 'v3.6.16';

export const INCIDENTS: readonly Incident[] = [
  {
    what: 'the backup store is unavailable',
    spec: ONE,
    begin: async (cluster) => {
      const { testbed, space } = cluster;
      const s3 = await startS3Store(testbed);
      await testbed.kubectl.must(['delete', 'pod,service', 'store', '-n', testbed.backstage]);
      await applyS3Credentials(space);
      await applyBackup(cluster, 'nightly', {
        schedule: '* * * * *',
        storageType: 'S3',
        local: undefined,
        s3,
      });
    },
    alert: 'EtcdBackupStale',
    diagnosis: 'BackupFailing',
    cause: /^EtcdBackup nightly: .*store\.\S+:7070 .*s3\.endpoint/,
    shown: /s3\.endpoint/,
    fix: async ({ testbed, space }) => {
      await startS3Store(testbed);
      await space.kubectl.must(['create', 'job', 'nightly-now', '--from=cronjob/nightly']);
    },
    settled: { size: 1 },
  },
  {
    what: 'the encryption key of the continuous backup is a password',
    spec: ONE,
    prepare: ({ kubectl }) =>
      kubectl.must(['create', 'secret', 'generic', 'typed', '--from-literal=key=password']),
    begin: (cluster) =>
      applyBackup(cluster, 'always', {
        schedule: '@yearly',
        continuous: { maxLag: '10s' },
        encryption: { keySecret: { name: 'typed' } },
      }),
    alert: 'EtcdArchiveBehind',
    diagnosis: 'BackupFailing',
    cause: /^EtcdBackup always: .*encryption\.keySecret/,
    shown: /openssl rand/,
    fix: ({ space }) =>
      space.kubectl.must(['patch', 'secret', 'typed', '-p', JSON.stringify({ stringData: KEY.stringData })]),
    settled: { size: 1 },
  },
  {
    what: 'the cluster is upgraded to a version that does not exist',
    spec: { ...THREE, version: VERSION },
    begin: (cluster) => cluster.edit({ version: 'v3.6.99' }),
    alert: 'EtcdMemberDown',
    diagnosis: 'EtcdImagePullFailed',
    cause: /^demo-\d .*:v3\.6\.99\b/,
    settled: { size: 3, version: VERSION },
  },
  {
    what: 'the database is close to its quota',
    spec: { ...ONE, storage: { size: '2Gi' }, etcd: { quotaBackendBytes: '16Mi' } },
    begin: fill,
    alert: 'EtcdDatabaseNearQuota',
    diagnosis: 'SpaceLow',
    cause: /^demo-0 .*quota/,
    settled: { size: 1 },
  },
  {
    what: 'the memory limit is too low for the data',
    spec: ONE,
    begin: async (cluster) => {
      await fill(cluster);
      await cluster.edit({ resources: resourcesWith({ memory: '8Mi' }, '8Mi') });
    },
    alert: 'EtcdClusterDown',
    diagnosis: 'OutOfMemory',
    cause: /^demo-0 .*memory/,
    settled: { size: 1 },
  },
  {
    what: 'two of three volumes are lost',
    spec: THREE,
    begin: (cluster) => replacePods(cluster, ['demo-1', 'demo-2'], { claims: true }),
    alert: 'EtcdClusterDown',
    diagnosis: 'QuorumLost',
    cause: /quorum/,
    answer: 'demo',
    settled: { size: 3 },
  },
  {
    what: 'etcd hangs on two members',
    spec: THREE,
    begin: async (cluster) => {
      await signalContainer(cluster, 'demo-1', 'etcd', 'SIGSTOP');
      await signalContainer(cluster, 'demo-2', 'etcd', 'SIGSTOP');
    },
    alert: 'EtcdNoLeader',
    diagnosis: 'EtcdHung',
    cause: /demo-1 and demo-2/,
    settled: { size: 3 },
  },
  {
    what: 'volumes of an earlier cluster block the creation',
    spec: ONE,
    begin: async ({ testbed, space }) => {
      await space.kubectl.must(['delete', 'etcdcluster', 'demo', '--timeout=150s'], { timeoutMs: 160_000 });
      await applyCluster(testbed, { space, spec: ONE });
    },
    alert: 'EtcdNeedsHuman',
    diagnosis: 'FormationBlocked',
    cause: /data-demo-0/,
    settled: { size: 1 },
  },
  {
    what: 'the cluster requests more CPU than any node has',
    spec: { size: 1, resources: resourcesWith({ cpu: '500' }) },
    neverStarts: true,
    alert: 'EtcdClusterDown',
    diagnosis: 'CpuOrMemoryInsufficient',
    cause: /^demo-0 .*\bcpu\b/,
    settled: { size: 1 },
  },
  {
    what: 'the StorageClass does not exist',
    spec: { ...ONE, storage: { size: '1Gi', storageClassName: 'no-such-class' } },
    neverStarts: true,
    alert: 'EtcdNeedsHuman',
    diagnosis: 'StorageClassMissing',
    cause: /^demo-0 .*"no-such-class"/,
    settled: { size: 1 },
  },
  {
    what: 'the operator has no access to Secrets',
    spec: { ...ONE, security: TLS },
    neverStarts: true,
    prepare: ({ kubectl }) => kubectl.must(['delete', 'rolebinding', CERTIFICATES_BINDING]),
    alert: 'EtcdNeedsHuman',
    diagnosis: 'SecretsForbidden',
    cause: /Secrets/,
    settled: { size: 1 },
  },
  {
    what: 'a ResourceQuota allows no Pods',
    spec: ONE,
    neverStarts: true,
    prepare: ({ kubectl }) => kubectl.must(['create', 'quota', 'small', '--hard=pods=0']),
    alert: 'EtcdClusterDown',
    diagnosis: 'ComputeQuotaExceeded',
    cause: /^demo .*ResourceQuota small\b/,
    shown: /pods\s+0\s+0/,
    fix: ({ space }) => space.kubectl.must(['delete', 'quota', 'small']),
    settled: { size: 1 },
  },
];

/** The writes add up to a database of 15 MB. Larger writes would leave free pages, which the agents would reclaim. */
const VALUE = 'x'.repeat(100_000);
const WRITES = 140;

async function fill(cluster: TestCluster): Promise<void> {
  for (let number = 0; number < WRITES; number++) {
    await put(cluster, `big/${number}`, VALUE);
  }
}
