import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { VolumeClaimSpec } from '../../src/api/types/storage-spec.ts';
import { cronCases } from './cron-cases.ts';
import { ETCD_OPTION_CASES } from './etcd-option-cases.ts';
import { IMAGE_CASES } from './image-cases.ts';
import { MIGRATION_CASES, MIGRATION_CHANGES } from './migration-cases.ts';
import { casesOf, changesOf, namesOf, type RuleCase, type TransitionCase } from './rule-case.ts';
import { AUTH_CASES, TLS_CASES } from './security-cases.ts';
import { SERVICE_CASES } from './service-cases.ts';

const sized = (size: string | number): EtcdClusterSpec => ({ storage: { size } });
const claimed = (spec: VolumeClaimSpec): EtcdClusterSpec => ({ storage: { volumeClaimTemplate: { spec } } });
const requesting = (storage: string): EtcdClusterSpec => claimed({ resources: { requests: { storage } } });
const onNode = (size: string, limit: string): EtcdClusterSpec => ({
  storage: { medium: 'Ephemeral', size },
  resources: { limits: { 'ephemeral-storage': limit } },
});
const limited = (limit: string) => ({ resources: { limits: { 'ephemeral-storage': limit } } });
const sharing = (size: string, quotaBackendBytes: string): EtcdClusterSpec => ({
  storage: { size },
  etcd: { quotaBackendBytes },
});

export const CLUSTER_CASES: readonly RuleCase<EtcdClusterSpec>[] = [
  ...cronCases<EtcdClusterSpec>('defrag', (schedule) => ({ maintenance: { defrag: { schedule } } })),
  ...namesOf<EtcdClusterSpec>(
    'name-is-short',
    {},
    { invalid: ['n'.repeat(53)], valid: ['n'.repeat(52), 'a', 'my-etcd-0'] },
  ),
  ...namesOf<EtcdClusterSpec>('name-of-services', {}, { invalid: ['0-etcd', 'my.etcd'], valid: ['e0'] }),
  ...casesOf<EtcdClusterSpec>('odd-size', {
    invalid: [{ size: 2 }, { size: 4 }, { size: 8 }],
    valid: [{}, { size: 0 }, { size: 1 }, { size: 3 }, { size: 5 }, { size: 7 }, { size: 9 }],
  }),
  ...casesOf<EtcdClusterSpec>('supported-version', {
    invalid: [{ version: '3.4.30' }, { version: 'v3.3.0' }, { version: '3.8.0' }, { version: '3.50.1' }],
    valid: [{ version: '3.5.9' }, { version: 'v3.5.21' }, { version: 'v3.6.16' }, { version: '3.7.0' }],
  }),
  ...IMAGE_CASES,
  ...MIGRATION_CASES,
  ...casesOf<EtcdClusterSpec>('volume-holds-etcd', {
    invalid: [
      sized('256Mi'),
      sized('511Mi'),
      sized(0),
      sized('0'),
      sized('-1Gi'),
      sized(1_000_000),
      sized('100m'),
      requesting('1Mi'),
    ],
    valid: [sized('512Mi'), sized('1Gi'), sized(536_870_912), sized('1.5Gi'), sized('.5Ti'), sized('6e8')],
  }),
  ...casesOf<EtcdClusterSpec>('quota-fits-volume', {
    invalid: [
      { storage: { size: '2Gi' }, etcd: { quotaBackendBytes: '2Gi' } },
      { etcd: { quotaBackendBytes: '10Gi' } },
      { ...requesting('4Gi'), etcd: { quotaBackendBytes: 5_000_000_000 } },
      { storage: { size: '512Mi' }, etcd: { quotaBackendBytes: '60Mi' } },
      { storage: { size: '2Gi', medium: 'Ephemeral' }, etcd: { quotaBackendBytes: '1Gi' } },
    ],
    valid: [
      { storage: { size: '2Gi' }, etcd: { quotaBackendBytes: '700Mi' } },
      { storage: { size: '512Mi' }, etcd: { quotaBackendBytes: '32Mi' } },
      { etcd: { quotaBackendBytes: '4Gi' } },
      { storage: { size: '1Gi' } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-storage-holds-volume', {
    invalid: [onNode('1Gi', '1Gi'), onNode('1Gi', '5119Mi')],
    valid: [
      onNode('1Gi', '5Gi'),
      { storage: { medium: 'Ephemeral' }, resources: { limits: { memory: '1Gi' } } },
      { resources: { limits: { 'ephemeral-storage': '100Mi' } } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-storage-of-both', {
    invalid: [{ storage: { medium: 'Ephemeral' }, agent: limited('1Gi') }],
    valid: [{ ...onNode('1Gi', '5Gi'), agent: limited('1Gi') }, { agent: limited('1Gi') }],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-never-stops', {
    valid: [{ onSuperseded: 'Stop' }, { onSuperseded: 'Report', storage: { medium: 'Ephemeral' } }],
    invalid: [{ onSuperseded: 'Stop', storage: { medium: 'Ephemeral' } }],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-never-hibernates', {
    valid: [
      { size: 0 },
      { size: 0, storage: { medium: 'Persistent' } },
      { size: 1, storage: { medium: 'Ephemeral' } },
      { storage: { medium: 'Ephemeral' } },
    ],
    invalid: [{ size: 0, storage: { medium: 'Ephemeral' } }],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-has-no-claims', {
    invalid: [
      { storage: { medium: 'Ephemeral', storageClassName: 'fast' } },
      { storage: { medium: 'Ephemeral', retentionPolicy: {} } },
      { storage: { medium: 'Ephemeral', volumeClaimTemplate: { spec: {} } } },
    ],
    valid: [
      { storage: { medium: 'Ephemeral', size: '1Gi' } },
      {
        storage: {
          medium: 'Persistent',
          storageClassName: 'fast',
          retentionPolicy: { whenScaled: 'Delete' },
        },
      },
      { storage: {} },
    ],
  }),
  ...TLS_CASES,
  ...AUTH_CASES,
  ...casesOf<EtcdClusterSpec>('cpu-request-within-limit', {
    invalid: [
      { resources: { requests: { cpu: 2 }, limits: { cpu: '1500m' } } },
      { resources: { requests: { cpu: '1.001' }, limits: { cpu: '1', memory: '1Gi' } } },
    ],
    valid: [
      { resources: { requests: { cpu: '100m' }, limits: { cpu: '0.1' } } },
      { resources: { requests: { cpu: '64' } } },
      { resources: { limits: { cpu: '1m' } } },
      { resources: { requests: { cpu: '5e-1' }, limits: { cpu: '500000u' } } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('memory-request-within-limit', {
    invalid: [{ resources: { requests: { memory: '1Gi' }, limits: { memory: '1G' } } }],
    valid: [{ resources: { requests: { memory: '64Mi' }, limits: { memory: '128Mi' } } }],
  }),
  ...casesOf<EtcdClusterSpec>('agent-cpu-request-within-limit', {
    invalid: [{ agent: { resources: { requests: { cpu: 1 }, limits: { cpu: '500m' } } } }],
    valid: [{ agent: {} }, { agent: { resources: { requests: { cpu: '10m' }, limits: {} } } }],
  }),
  ...casesOf<EtcdClusterSpec>('agent-memory-request-within-limit', {
    invalid: [{ agent: { resources: { requests: { memory: '1Gi' }, limits: { memory: '1G' } } } }],
    valid: [{ agent: { resources: { limits: { memory: '256Mi', 'ephemeral-storage': '1Gi' } } } }],
  }),
  ...SERVICE_CASES,
  ...ETCD_OPTION_CASES,
  ...casesOf<EtcdClusterSpec>('no-etcd-environment', {
    invalid: [
      {
        podTemplate: {
          env: [
            { name: 'GOGC', value: '50' },
            { name: 'ETCD_NAME', value: 'x' },
          ],
        },
      },
    ],
    valid: [{ podTemplate: { env: [{ name: 'GOMAXPROCS', value: '2' }] } }],
  }),
  ...casesOf<EtcdClusterSpec>('labels-of-the-operator-podTemplate', {
    invalid: [
      { podTemplate: { metadata: { labels: { 'app.kubernetes.io/name': 'x' } } } },
      { podTemplate: { metadata: { labels: { 'etcd.etcd.io/anything': 'x' } } } },
    ],
    valid: [{ podTemplate: { metadata: { labels: { 'app.kubernetes.io/part-of': 'x', team: '' } } } }],
  }),
  ...casesOf<EtcdClusterSpec>('labels-of-the-operator-storage', {
    invalid: [
      {
        storage: {
          volumeClaimTemplate: { metadata: { labels: { 'app.kubernetes.io/instance': 'x' } }, spec: {} },
        },
      },
    ],
    valid: [{ storage: { volumeClaimTemplate: { metadata: { labels: { team: 'x' } }, spec: {} } } }],
  }),
];

const balancedBy = (loadBalancerClass?: string): EtcdClusterSpec => ({
  clientService: { type: 'LoadBalancer', ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }) },
});

export const CLUSTER_CHANGES: readonly TransitionCase<EtcdClusterSpec>[] = [
  ...MIGRATION_CHANGES,
  ...changesOf<EtcdClusterSpec>('load-balancer-class-stays', {
    invalid: [
      [balancedBy('internal'), balancedBy('external')],
      [balancedBy(), balancedBy('external')],
    ],
    valid: [
      [balancedBy('internal'), { ...balancedBy('internal'), size: 5 }],
      [balancedBy('internal'), { clientService: { type: 'ClusterIP' } }],
      [{ clientService: {} }, balancedBy('external')],
      [{}, balancedBy('external')],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('volumes-only-grow', {
    invalid: [
      [sized('20Gi'), sized('10Gi')],
      [sized('20Gi'), {}],
      [{}, sized('9.9Gi')],
      [sized('1.5Gi'), sized('1535Mi')],
      [requesting('20Gi'), requesting('19Gi')],
      [requesting('20Gi'), sized('19Gi')],
      [{ storage: { size: '20Gi', updateStrategy: 'Replace' } }, {}],
    ],
    valid: [
      [{ storage: { size: '20Gi', storageClassName: 'fats', updateStrategy: 'Replace' } }, {}],
      [sized('1Gi'), sized('2Gi')],
      [sized('1Gi'), sized('1024Mi')],
      [sized('1Gi'), sized(1_073_741_824)],
      [sized('1e10'), sized('10G')],
      [{}, sized('10Gi')],
      [sized('5Gi'), {}],
      [requesting('1Gi'), requesting('2Gi')],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('quota-stays-fitting', {
    invalid: [
      [sharing('4Gi', '1Gi'), sharing('4Gi', '2Gi')],
      [sized('4Gi'), sharing('4Gi', '2Gi')],
    ],
    valid: [
      [sharing('4Gi', '1Gi'), sharing('6Gi', '2Gi')],
      [sharing('4Gi', '1Gi'), sized('4Gi')],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('medium-stays', {
    invalid: [
      [{}, { storage: { medium: 'Ephemeral' } }],
      [{ storage: { medium: 'Ephemeral' } }, {}],
    ],
    valid: [
      [{}, { storage: { medium: 'Persistent' } }],
      [{ storage: { medium: 'Ephemeral' } }, { storage: { medium: 'Ephemeral', size: '20Gi' } }],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('storage-class-stays', {
    invalid: [
      [{}, { storage: { storageClassName: 'fast' } }],
      [{ storage: { storageClassName: 'fast' } }, { storage: { storageClassName: 'slow' } }],
      [claimed({ storageClassName: 'fast' }), claimed({})],
    ],
    valid: [
      [{ storage: { storageClassName: 'fats', updateStrategy: 'Replace' } }, {}],
      [{ storage: { storageClassName: 'fast' } }, { storage: { storageClassName: 'fast', size: '20Gi' } }],
      [claimed({ storageClassName: 'fast' }), { storage: { storageClassName: 'fast' } }],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('claim-template-stays', {
    invalid: [
      [claimed({ accessModes: ['ReadWriteOnce'] }), claimed({ accessModes: ['ReadWriteOncePod'] })],
      [{}, claimed({ volumeMode: 'Filesystem' })],
      [
        claimed({ selector: { matchLabels: { a: 'b' } } }),
        claimed({ selector: { matchLabels: { a: 'c' } } }),
      ],
    ],
    valid: [
      [claimed({ accessModes: ['ReadWriteOnce'] }), claimed({ accessModes: ['ReadWriteOnce'] })],
      [{}, claimed({})],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('recovery-only-grows', {
    invalid: [
      [{ recovery: { generation: 3, from: 'Survivor' } }, { recovery: { generation: 2, from: 'Survivor' } }],
    ],
    valid: [
      [{ recovery: { generation: 2, from: 'Survivor' } }, { recovery: { generation: 2, from: 'Snapshot' } }],
      [{ recovery: { generation: 2, from: 'Survivor' } }, { recovery: { generation: 3, from: 'Survivor' } }],
      [{ recovery: { generation: 9, from: 'Survivor' } }, {}],
      [{}, { recovery: { generation: 2, from: 'Snapshot' } }],
    ],
  }),
];
