/** What happens to clusters at night: how it comes about, which alert tells, what `why` names, and how it ends. */
import type { EtcdClusterSpec } from '../../../src/api/types/etcd-cluster.ts';
import { applyBackup, KEY, put } from '../support/a-backup.ts';
import { applyCluster, type TestCluster } from '../support/a-cluster.ts';
import { giveS3Credentials, startS3Store } from '../support/an-s3-store.ts';
import { CERTIFICATES_BINDING } from '../support/certificates-binding.ts';
import type { Space } from '../support/ground.ts';
import { replacePods } from '../support/replace-pods.ts';
import { TLS } from '../support/security-mode.ts';
import type { Wanted } from '../support/settled.ts';
import { strike } from '../support/strike.ts';

export type Trouble = {
  readonly what: string;
  /** Of a cluster that serves before it is in trouble, unless `isStillborn`. */
  readonly spec: EtcdClusterSpec;
  readonly isStillborn?: true;
  /** What is in the namespace before the cluster. */
  readonly prepare?: (space: Space) => Promise<unknown>;
  readonly begin?: (cluster: TestCluster) => Promise<unknown>;
  readonly alert: string;
  /** The first line of `kubectl etcd why`, up to the command. */
  readonly cause: RegExp;
  /** To what the command asks. */
  readonly answer?: string;
  /** What a command that only looks has to show. */
  readonly shown?: RegExp;
  /** What is left to whoever has read what the command shows. */
  readonly mend?: (cluster: TestCluster) => Promise<unknown>;
  readonly settled: Wanted;
};

/** A dozen clusters stand side by side. */
const SMALL = { requests: { cpu: '20m', memory: '48Mi' }, limits: { memory: '256Mi' } };
const ONE: EtcdClusterSpec = { size: 1, resources: SMALL };
const THREE: EtcdClusterSpec = { size: 3, resources: SMALL };
const VERSION = 'v3.6.16';

export const TROUBLES: readonly Trouble[] = [
  {
    what: 'the store of its backups is away',
    spec: ONE,
    begin: async (cluster) => {
      const { ground, space } = cluster;
      const s3 = await startS3Store(ground);
      await ground.kubectl.must(['delete', 'pod,service', 'store', '-n', ground.backstage]);
      await giveS3Credentials(space);
      await applyBackup(cluster, 'nightly', {
        schedule: '* * * * *',
        storageType: 'S3',
        local: undefined,
        s3,
      });
    },
    alert: 'EtcdBackupStale',
    cause: /^EtcdBackup nightly: The (backup Job|store check) \S+ failed: \S+ cannot be reached/,
    shown: /cannot be reached/,
    mend: async ({ ground, space }) => {
      await startS3Store(ground);
      await space.kubectl.must(['create', 'job', 'nightly-now', '--from=cronjob/nightly']);
    },
    settled: { size: 1 },
  },
  {
    what: 'the key for its changes is a password',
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
    cause: /^EtcdBackup always: .*not 32 bytes in base64/,
    shown: /openssl rand/,
    mend: ({ space }) =>
      space.kubectl.must(['patch', 'secret', 'typed', '-p', JSON.stringify({ stringData: KEY.stringData })]),
    settled: { size: 1 },
  },
  {
    what: 'it goes to a version that does not exist',
    spec: { ...THREE, version: VERSION },
    begin: (cluster) => cluster.edit({ version: 'v3.6.99' }),
    alert: 'EtcdMemberDown',
    cause: /^demo-\d does not start, since its image \S+:v3\.6\.99 cannot be had\./,
    settled: { size: 3, version: VERSION },
  },
  {
    what: 'its database takes nearly all of its quota',
    spec: { ...ONE, storage: { size: '2Gi' }, etcd: { quotaBackendBytes: '16Mi' } },
    begin: fill,
    alert: 'EtcdDatabaseNearQuota',
    cause: /^demo-0: The database takes more than 80 % of its quota/,
    settled: { size: 1 },
  },
  {
    what: 'it gets less memory than its data needs',
    spec: ONE,
    begin: async (cluster) => {
      await fill(cluster);
      await cluster.edit({ resources: { requests: { memory: '8Mi' }, limits: { memory: '8Mi' } } });
    },
    alert: 'EtcdClusterDown',
    cause: /^demo-0 is killed for memory again and again\./,
    settled: { size: 1 },
  },
  {
    what: 'two of its three volumes are lost',
    spec: THREE,
    begin: (cluster) => replacePods(cluster, ['demo-1', 'demo-2'], { claims: true }),
    alert: 'EtcdClusterDown',
    cause: /^Nothing can be written: the quorum is lost\./,
    answer: 'demo',
    settled: { size: 3 },
  },
  {
    what: 'etcd of two members hangs',
    spec: THREE,
    begin: async (cluster) => {
      await strike(cluster, 'demo-1', 'etcd', 'SIGSTOP');
      await strike(cluster, 'demo-2', 'etcd', 'SIGSTOP');
    },
    alert: 'EtcdNoLeader',
    cause: /^etcd of demo-1 and demo-2 hangs: it runs and answers nobody/,
    settled: { size: 3 },
  },
  {
    what: 'volumes of an earlier cluster are in its way',
    spec: ONE,
    begin: async ({ ground, space }) => {
      await space.kubectl.must(['delete', 'etcdcluster', 'demo', '--timeout=150s'], { timeoutMs: 160_000 });
      await applyCluster(ground, { space, spec: ONE });
    },
    alert: 'EtcdNeedsHuman',
    cause: /^Volumes are older than this cluster .*: data-demo-0\./,
    settled: { size: 1 },
  },
  {
    what: 'it asks for more processors than any node has',
    spec: { size: 1, resources: { requests: { cpu: '500' } } },
    isStillborn: true,
    alert: 'EtcdClusterDown',
    cause: /^demo-0 finds no node with enough cpu\./,
    settled: { size: 1 },
  },
  {
    what: 'its StorageClass does not exist',
    spec: { ...ONE, storage: { size: '1Gi', storageClassName: 'no-such-class' } },
    isStillborn: true,
    alert: 'EtcdNeedsHuman',
    cause: /^demo-0 gets no volume: there is no StorageClass "no-such-class"\./,
    settled: { size: 1 },
  },
  {
    what: 'the operator may not keep its certificates',
    spec: { ...ONE, security: TLS },
    isStillborn: true,
    prepare: ({ kubectl }) => kubectl.must(['delete', 'rolebinding', CERTIFICATES_BINDING]),
    alert: 'EtcdNeedsHuman',
    cause: /^The operator has no access to Secrets in namespace/,
    settled: { size: 1 },
  },
  {
    what: 'a quota leaves no room for its Pods',
    spec: ONE,
    isStillborn: true,
    prepare: ({ kubectl }) => kubectl.must(['create', 'quota', 'small', '--hard=pods=0']),
    alert: 'EtcdClusterDown',
    cause: /^demo gets no Pod, since the quota small is used up\./,
    shown: /pods\s+0\s+0/,
    mend: ({ space }) => space.kubectl.must(['delete', 'quota', 'small']),
    settled: { size: 1 },
  },
];

/** 15 MB, pages of the database included. More at once would leave free space, which the agents give back. */
const VALUE = 'x'.repeat(100_000);
const WRITES = 140;

async function fill(cluster: TestCluster): Promise<void> {
  for (let number = 0; number < WRITES; number++) {
    await put(cluster, `big/${number}`, VALUE);
  }
}
