import type {
  ClientServiceSpec,
  EtcdClusterSpec,
  EtcdOptionsSpec,
} from '../../src/api/types/etcd-cluster.ts';
import type { AuthSpec, TlsSpec } from '../../src/api/types/security-spec.ts';
import type { VolumeClaimSpec } from '../../src/api/types/storage-spec.ts';
import { cronCases } from './cron-cases.ts';
import { casesOf, changesOf, namesOf, type RuleCase, type TransitionCase } from './rule-case.ts';

const withTls = (tls: TlsSpec): EtcdClusterSpec => ({ security: { tls } });
const withAuth = (auth: AuthSpec): EtcdClusterSpec => ({ security: { auth } });
const withEtcd = (etcd: EtcdOptionsSpec): EtcdClusterSpec => ({ etcd });
const withArgs = (extraArgs: Readonly<Record<string, string>>): EtcdClusterSpec => withEtcd({ extraArgs });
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
    { broken: ['n'.repeat(53)], kept: ['n'.repeat(52), 'a', 'my-etcd-0'] },
  ),
  ...namesOf<EtcdClusterSpec>('name-of-services', {}, { broken: ['0-etcd', 'my.etcd'], kept: ['e0'] }),
  ...casesOf<EtcdClusterSpec>('odd-size', {
    broken: [{ size: 2 }, { size: 4 }, { size: 8 }],
    kept: [{}, { size: 0 }, { size: 1 }, { size: 3 }, { size: 5 }, { size: 7 }, { size: 9 }],
  }),
  ...casesOf<EtcdClusterSpec>('supported-version', {
    broken: [{ version: '3.4.30' }, { version: 'v3.3.0' }, { version: '3.8.0' }, { version: '3.50.1' }],
    kept: [{ version: '3.5.9' }, { version: 'v3.5.21' }, { version: 'v3.6.16' }, { version: '3.7.0' }],
  }),
  ...imageCases(),
  ...casesOf<EtcdClusterSpec>('volume-holds-etcd', {
    broken: [
      sized('256Mi'),
      sized('511Mi'),
      sized(0),
      sized('0'),
      sized('-1Gi'),
      sized(1_000_000),
      sized('100m'),
      requesting('1Mi'),
    ],
    kept: [sized('512Mi'), sized('1Gi'), sized(536_870_912), sized('1.5Gi'), sized('.5Ti'), sized('6e8')],
  }),
  ...casesOf<EtcdClusterSpec>('quota-fits-volume', {
    broken: [
      { storage: { size: '2Gi' }, etcd: { quotaBackendBytes: '2Gi' } },
      { etcd: { quotaBackendBytes: '10Gi' } },
      { ...requesting('4Gi'), etcd: { quotaBackendBytes: 5_000_000_000 } },
      { storage: { size: '512Mi' }, etcd: { quotaBackendBytes: '60Mi' } },
      { storage: { size: '2Gi', medium: 'Ephemeral' }, etcd: { quotaBackendBytes: '1Gi' } },
    ],
    kept: [
      { storage: { size: '2Gi' }, etcd: { quotaBackendBytes: '700Mi' } },
      { storage: { size: '512Mi' }, etcd: { quotaBackendBytes: '32Mi' } },
      { etcd: { quotaBackendBytes: '4Gi' } },
      { storage: { size: '1Gi' } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-storage-holds-volume', {
    broken: [onNode('1Gi', '1Gi'), onNode('1Gi', '5119Mi')],
    kept: [
      onNode('1Gi', '5Gi'),
      { storage: { medium: 'Ephemeral' }, resources: { limits: { memory: '1Gi' } } },
      { resources: { limits: { 'ephemeral-storage': '100Mi' } } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-storage-of-both', {
    broken: [{ storage: { medium: 'Ephemeral' }, agent: limited('1Gi') }],
    kept: [{ ...onNode('1Gi', '5Gi'), agent: limited('1Gi') }, { agent: limited('1Gi') }],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-never-hibernates', {
    kept: [
      { size: 0 },
      { size: 0, storage: { medium: 'Persistent' } },
      { size: 1, storage: { medium: 'Ephemeral' } },
      { storage: { medium: 'Ephemeral' } },
    ],
    broken: [{ size: 0, storage: { medium: 'Ephemeral' } }],
  }),
  ...casesOf<EtcdClusterSpec>('ephemeral-has-no-claims', {
    broken: [
      { storage: { medium: 'Ephemeral', storageClassName: 'fast' } },
      { storage: { medium: 'Ephemeral', retentionPolicy: {} } },
      { storage: { medium: 'Ephemeral', volumeClaimTemplate: { spec: {} } } },
    ],
    kept: [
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
  ...tlsCases(),
  ...authCases(),
  ...casesOf<EtcdClusterSpec>('cpu-request-within-limit', {
    broken: [
      { resources: { requests: { cpu: 2 }, limits: { cpu: '1500m' } } },
      { resources: { requests: { cpu: '1.001' }, limits: { cpu: '1', memory: '1Gi' } } },
    ],
    kept: [
      { resources: { requests: { cpu: '100m' }, limits: { cpu: '0.1' } } },
      { resources: { requests: { cpu: '64' } } },
      { resources: { limits: { cpu: '1m' } } },
      { resources: { requests: { cpu: '5e-1' }, limits: { cpu: '500000u' } } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('memory-request-within-limit', {
    broken: [{ resources: { requests: { memory: '1Gi' }, limits: { memory: '1G' } } }],
    kept: [{ resources: { requests: { memory: '64Mi' }, limits: { memory: '128Mi' } } }],
  }),
  ...casesOf<EtcdClusterSpec>('agent-cpu-request-within-limit', {
    broken: [{ agent: { resources: { requests: { cpu: 1 }, limits: { cpu: '500m' } } } }],
    kept: [{ agent: {} }, { agent: { resources: { requests: { cpu: '10m' }, limits: {} } } }],
  }),
  ...casesOf<EtcdClusterSpec>('agent-memory-request-within-limit', {
    broken: [{ agent: { resources: { requests: { memory: '1Gi' }, limits: { memory: '1G' } } } }],
    kept: [{ agent: { resources: { limits: { memory: '256Mi', 'ephemeral-storage': '1Gi' } } } }],
  }),
  ...serviceCases(),
  ...etcdCases(),
  ...casesOf<EtcdClusterSpec>('no-etcd-environment', {
    broken: [
      {
        podTemplate: {
          env: [
            { name: 'GOGC', value: '50' },
            { name: 'ETCD_NAME', value: 'x' },
          ],
        },
      },
    ],
    kept: [{ podTemplate: { env: [{ name: 'GOMAXPROCS', value: '2' }] } }],
  }),
  ...casesOf<EtcdClusterSpec>('labels-of-the-operator-podTemplate', {
    broken: [
      { podTemplate: { metadata: { labels: { 'app.kubernetes.io/name': 'x' } } } },
      { podTemplate: { metadata: { labels: { 'etcd.etcd.io/anything': 'x' } } } },
    ],
    kept: [{ podTemplate: { metadata: { labels: { 'app.kubernetes.io/part-of': 'x', team: '' } } } }],
  }),
  ...casesOf<EtcdClusterSpec>('labels-of-the-operator-storage', {
    broken: [
      {
        storage: {
          volumeClaimTemplate: { metadata: { labels: { 'app.kubernetes.io/instance': 'x' } }, spec: {} },
        },
      },
    ],
    kept: [{ storage: { volumeClaimTemplate: { metadata: { labels: { team: 'x' } }, spec: {} } } }],
  }),
];

function imageCases(): readonly RuleCase<EtcdClusterSpec>[] {
  const digest = `sha256:${'0123456789abcdef'.repeat(4)}`;
  return [
    ...casesOf<EtcdClusterSpec>('repository-without-tag', {
      broken: [{ repository: 'quay.io/coreos/etcd:v3.5.21' }, { repository: 'etcd@sha256:abc' }],
      kept: [
        { repository: 'gcr.io/etcd-development/etcd' },
        { repository: 'localhost:5000/etcd' },
        { repository: 'etcd' },
      ],
    }),
    ...casesOf<EtcdClusterSpec>('image-is-a-reference', {
      broken: [
        { image: 'Registry.example/Etcd:3' },
        { image: 'https://registry.example/etcd' },
        { image: 'registry.example/etcd: 3' },
        { image: 'registry.example/etcd@sha256:abc' },
        { image: 'registry.example/etcd:' },
      ],
      kept: [
        { image: 'etcd' },
        { image: 'localhost:5000/etcd:latest' },
        { image: `registry.example:5000/team_a/mirror--of/etcd@${digest}` },
        { image: `[2001:db8::5]:5000/etcd:ours_1@${digest}` },
        { image: 'Registry.Example/etcd' },
      ],
    }),
    ...casesOf<EtcdClusterSpec>('image-or-repository', {
      broken: [{ image: 'localhost:5000/etcd', repository: 'localhost:5000/etcd' }],
      kept: [{ image: 'localhost:5000/etcd', repository: 'quay.io/coreos/etcd' }],
    }),
    ...casesOf<EtcdClusterSpec>('image-of-the-version', {
      broken: [
        { image: 'registry.example/etcd:v3.5.21' },
        { image: 'registry.example/etcd:3.5.21-debian-12-r3', version: '3.5.22' },
        { image: `registry.example/etcd:v3.5.2@${digest}`, version: 'v3.5.21' },
      ],
      kept: [
        { image: 'registry.example/etcd:v3.5.21', version: '3.5.21' },
        { image: 'registry.example/etcd:3.6.16-r2' },
        { image: 'registry.example:3555/etcd:2026-10-01', version: '3.7.0' },
      ],
    }),
  ];
}

function serviceCases(): readonly RuleCase<EtcdClusterSpec>[] {
  const balanced = (service: ClientServiceSpec): EtcdClusterSpec => ({
    clientService: { type: 'LoadBalancer', ...service },
  });
  return [
    ...casesOf<EtcdClusterSpec>('node-port-of-the-type', {
      broken: [
        { clientService: { nodePort: 32379 } },
        { clientService: { type: 'ClusterIP', nodePort: 32379 } },
      ],
      kept: [{ clientService: { type: 'NodePort', nodePort: 32379 } }, balanced({ nodePort: 32379 })],
    }),
    ...casesOf<EtcdClusterSpec>('load-balancer-of-the-type', {
      broken: [
        { clientService: { type: 'NodePort', loadBalancerClass: 'internal' } },
        { clientService: { loadBalancerSourceRanges: ['10.0.0.0/8'] } },
      ],
      kept: [balanced({}), { clientService: { loadBalancerSourceRanges: [] } }],
    }),
    ...casesOf<EtcdClusterSpec>('load-balancer-class-is-a-name', {
      broken: [balanced({ loadBalancerClass: 'not a name' }), balanced({ loadBalancerClass: 'a/b/c' })],
      kept: [balanced({ loadBalancerClass: 'service.k8s.aws/nlb' }), balanced({ loadBalancerClass: 'x' })],
    }),
    ...casesOf<EtcdClusterSpec>('source-ranges-are-networks', {
      broken: [
        balanced({ loadBalancerSourceRanges: ['10.0.0.0/8', '10.0.0.1'] }),
        balanced({ loadBalancerSourceRanges: ['10.0.0.0/33'] }),
        balanced({ loadBalancerSourceRanges: ['2001:db8::/129'] }),
      ],
      kept: [balanced({ loadBalancerSourceRanges: ['10.0.0.0/8', '192.0.2.7/32', '2001:db8::/32', '::/0'] })],
    }),
    ...casesOf<EtcdClusterSpec>('two-ip-families', {
      broken: [
        { ipFamilies: ['IPv4', 'IPv4'] },
        { ipFamilies: ['IPv6', 'IPv4'], ipFamilyPolicy: 'SingleStack' },
      ],
      kept: [
        { ipFamilies: ['IPv6'] },
        { ipFamilies: ['IPv6', 'IPv4'] },
        { ipFamilyPolicy: 'PreferDualStack' },
        { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack' },
      ],
    }),
  ];
}

function tlsCases(): readonly RuleCase<EtcdClusterSpec>[] {
  const own = { certificateSecret: 'members', caSecret: 'authority' };
  const issuerRef = { name: 'ours' };
  return [
    ...casesOf('one-certificate-source', {
      broken: [
        withTls({ autoTLS: true, ...own }),
        withTls({ autoTLS: true, issuerRef }),
        withTls({ issuerRef, ...own }),
      ],
      kept: [
        withTls({}),
        withTls({ enabled: true, autoTLS: true }),
        withTls({ enabled: true, clientTLSEnabled: true, peerTLSEnabled: true, autoTLS: true }),
        withTls({ autoTLS: false, ...own }),
        withTls({ enabled: true, ...own }),
        withTls({ issuerRef }),
        withTls({ autoTLS: true, caSecret: 'authority' }),
      ],
    }),
    ...casesOf('some-certificate-source', {
      broken: [
        withTls({ autoTLS: false }),
        withTls({ enabled: true, autoTLS: false, caSecret: 'authority' }),
      ],
      kept: [withTls({ enabled: false, autoTLS: false })],
    }),
    ...casesOf('certificate-with-authority', {
      broken: [withTls({ certificateSecret: 'members' })],
      kept: [withTls({ enabled: true })],
    }),
    ...casesOf('nothing-encrypted-by-halves', {
      broken: [
        withTls({ enabled: false, clientTLSEnabled: true }),
        withTls({ enabled: false, peerTLSEnabled: true, clientTLSEnabled: false }),
      ],
      kept: [withTls({ enabled: false, clientTLSEnabled: false }), withTls({ enabled: false })],
    }),
    ...casesOf('something-encrypted', {
      broken: [withTls({ clientTLSEnabled: false, peerTLSEnabled: false })],
      kept: [
        withTls({ clientTLSEnabled: false }),
        withTls({ peerTLSEnabled: false }),
        withTls({ enabled: false, clientTLSEnabled: false, peerTLSEnabled: false }),
      ],
    }),
    ...casesOf('kind-of-the-issuers-group', {
      broken: [
        withTls({ issuerRef: { name: 'ours', kind: 'VaultIssuer' } }),
        withTls({ issuerRef: { name: 'ours', kind: 'AWSPCAIssuer', group: 'cert-manager.io' } }),
      ],
      kept: [
        withTls({ issuerRef: { name: 'ours', kind: 'ClusterIssuer' } }),
        withTls({ issuerRef: { name: 'ours', kind: 'AWSPCAIssuer', group: 'awspca.cert-manager.io' } }),
      ],
    }),
    ...casesOf('extra-names-are-names', {
      broken: [
        'https://etcd.example.com',
        'etcd.example.com:2379',
        'etcd.*.example.com',
        '10.0.0.256',
        '10.0.0',
        '2001:db8::1::2',
        '1:2:3:4:5:6:7:8:9',
        '[2001:db8::7]',
        'etcd..example.com',
      ].map((name) => withTls({ extraSANs: ['etcd.example.com', name] })),
      kept: [
        withTls({ extraSANs: [] }),
        withTls({ extraSANs: ['etcd', 'etcd.example.com', '*.etcd.example.com', '192.0.2.7'] }),
        withTls({ extraSANs: ['2001:db8::7', '::1', '::', '1::', '1:2:3:4:5:6:7:8', '1::8', '1:2::7:8'] }),
        withTls({ extraSANs: ['etcd.example.com'], issuerRef }),
      ],
    }),
    ...casesOf('extra-names-of-issued-certificates', {
      broken: [withTls({ extraSANs: ['etcd.example.com'], ...own })],
      kept: [
        withTls({ extraSANs: ['etcd.example.com'], caSecret: 'authority' }),
        withTls({ extraSANs: [], ...own }),
      ],
    }),
    ...casesOf('rotation-of-issued-certificates', {
      broken: [
        withTls({ rotationPeriod: '720h', ...own }),
        withTls({ rotationPeriod: '720h', autoRotate: false }),
      ],
      kept: [withTls({ rotationPeriod: '720h0m0s' }), withTls({ autoRotate: false })],
    }),
  ];
}

function authCases(): readonly RuleCase<EtcdClusterSpec>[] {
  const passwordSecret = { name: 'password' };
  return [
    ...casesOf<EtcdClusterSpec>('auth-over-tls', {
      broken: [
        { security: { auth: { enabled: true } } },
        { security: { auth: { enabled: true, users: [{ name: 'app', passwordSecret }] } } },
        { security: { tls: { enabled: false }, auth: { enabled: true } } },
        { security: { tls: { clientTLSEnabled: false }, auth: { enabled: true } } },
      ],
      kept: [
        { security: { tls: {}, auth: { enabled: true } } },
        { security: { tls: { peerTLSEnabled: false }, auth: { enabled: true } } },
        { security: { auth: { enabled: false, users: [{ name: 'app' }] } } },
        { security: { tls: { clientTLSEnabled: false }, auth: {} } },
      ],
    }),
    ...casesOf<EtcdClusterSpec>('root-has-its-own-secret', {
      broken: [withAuth({ users: [{ name: 'root', passwordSecret }] })],
      kept: [withAuth({ rootPasswordSecret: passwordSecret })],
    }),
    ...casesOf<EtcdClusterSpec>('operator-is-no-user', {
      broken: [withAuth({ users: [{ name: 'app' }, { name: 'quorate-operator' }] })],
      kept: [withAuth({ users: [{ name: 'operator' }, { name: 'etcd-client' }] })],
    }),
    ...casesOf<EtcdClusterSpec>('root-role-is-etcds-own', {
      broken: [withAuth({ roles: [{ name: 'root', permissions: [] }] })],
      kept: [withAuth({ roles: [{ name: 'roots' }] })],
    }),
    ...casesOf<EtcdClusterSpec>('known-roles', {
      broken: [
        withAuth({ users: [{ name: 'app', passwordSecret, roles: ['reader'] }] }),
        withAuth({
          users: [{ name: 'app', passwordSecret, roles: ['reader', 'writer'] }],
          roles: [{ name: 'reader' }],
        }),
      ],
      kept: [
        withAuth({
          users: [{ name: 'app', passwordSecret, roles: ['reader', 'root'] }],
          roles: [{ name: 'reader', permissions: [{ access: 'Read', key: '/app/', prefix: true }] }],
        }),
      ],
    }),
    ...casesOf<EtcdClusterSpec>('permissions-name-keys', {
      broken: [
        withAuth({ roles: [{ name: 'reader', permissions: [{ access: 'Read', key: '' }] }] }),
        withAuth({ roles: [{ name: 'reader', permissions: [{ access: 'Read', key: '', prefix: false }] }] }),
      ],
      kept: [
        withAuth({
          roles: [
            { name: 'reader', permissions: [{ access: 'Read', key: '', prefix: true }] },
            { name: 'writer', permissions: [{ access: 'Write', key: '/app' }] },
          ],
        }),
      ],
    }),
  ];
}

function etcdCases(): readonly RuleCase<EtcdClusterSpec>[] {
  return [
    ...casesOf('election-over-heartbeat', {
      broken: [
        withEtcd({ electionTimeoutMs: 499 }),
        withEtcd({ heartbeatIntervalMs: 201 }),
        withEtcd({ heartbeatIntervalMs: 300, electionTimeoutMs: 1_400 }),
      ],
      kept: [withEtcd({}), withEtcd({ heartbeatIntervalMs: 200 }), withEtcd({ electionTimeoutMs: 500 })],
    }),
    ...casesOf('some-quota', {
      broken: [
        withEtcd({ quotaBackendBytes: 0 }),
        withEtcd({ quotaBackendBytes: '-1' }),
        withEtcd({ quotaBackendBytes: '1023Ki' }),
      ],
      kept: [withEtcd({ quotaBackendBytes: '1Mi' }), withEtcd({ quotaBackendBytes: 2_147_483_648 })],
    }),
    ...casesOf('compaction-with-retention', {
      broken: [withEtcd({ autoCompactionMode: 'periodic' })],
      kept: [withEtcd({ autoCompactionRetention: '1' })],
    }),
    ...casesOf('retention-of-the-mode', {
      broken: [
        withEtcd({ autoCompactionMode: 'revision', autoCompactionRetention: '30m' }),
        withEtcd({ autoCompactionMode: 'periodic', autoCompactionRetention: '1d' }),
        withEtcd({ autoCompactionRetention: '' }),
      ],
      kept: [
        withEtcd({ autoCompactionMode: 'revision', autoCompactionRetention: '10000' }),
        withEtcd({ autoCompactionMode: 'periodic', autoCompactionRetention: '1h30m' }),
      ],
    }),
    ...casesOf('known-extra-args', {
      broken: [
        withArgs({ 'data-dir': '/tmp' }),
        withArgs({ 'initial-cluster': 'a=b' }),
        withArgs({ 'no-such-option': '1' }),
        withArgs({ 'max-learners': '3' }),
      ],
      kept: [withArgs({}), withArgs({ 'max-request-bytes': '3145728', 'max-txn-ops': '1024' })],
    }),
    ...casesOf('extra-args-of-type-boolean', {
      broken: [withArgs({ 'enable-pprof': 'yes' }), withArgs({ 'enable-grpc-gateway': '' })],
      kept: [withArgs({ 'enable-pprof': 'true' })],
    }),
    ...casesOf('extra-args-of-type-integer', {
      broken: [withArgs({ 'max-request-bytes': '3Mi' }), withArgs({ 'max-txn-ops': '-1' })],
      kept: [withArgs({ 'bcrypt-cost': '10' })],
    }),
    ...casesOf('extra-args-of-type-duration', {
      broken: [withArgs({ 'corrupt-check-time': '1d' }), withArgs({ 'grpc-keepalive-timeout': '20' })],
      kept: [withArgs({ 'corrupt-check-time': '1h30m', 'grpc-keepalive-timeout': '0.5s' })],
    }),
    ...casesOf('extra-args-of-type-text', {
      broken: [withArgs({ cors: 'a\nb' }), withArgs({ 'host-whitelist': '' })],
      kept: [withArgs({ cors: '*' })],
    }),
    ...casesOf('extra-args-of-type-list', {
      broken: [withArgs({ 'cipher-suites': 'é' })],
      kept: [withArgs({ 'cipher-suites': 'TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384' })],
    }),
    ...casesOf('extra-args-of-choices', {
      broken: [withArgs({ 'log-level': 'trace' }), withArgs({ metrics: 'some' })],
      kept: [withArgs({ 'log-level': 'debug', metrics: 'extensive' })],
    }),
    ...casesOf<EtcdClusterSpec>('extra-args-of-the-version', {
      broken: [{ version: 'v3.5.35', ...withArgs({ 'log-format': 'json' }) }],
      kept: [
        { version: '3.6.16', ...withArgs({ 'log-format': 'json' }) },
        { version: '3.5.35', ...withArgs({ 'log-level': 'info' }) },
      ],
    }),
  ];
}

const balancedBy = (loadBalancerClass?: string): EtcdClusterSpec => ({
  clientService: { type: 'LoadBalancer', ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }) },
});

export const CLUSTER_CHANGES: readonly TransitionCase<EtcdClusterSpec>[] = [
  ...changesOf<EtcdClusterSpec>('load-balancer-class-stays', {
    broken: [
      [balancedBy('internal'), balancedBy('external')],
      [balancedBy(), balancedBy('external')],
    ],
    kept: [
      [balancedBy('internal'), { ...balancedBy('internal'), size: 5 }],
      [balancedBy('internal'), { clientService: { type: 'ClusterIP' } }],
      [{ clientService: {} }, balancedBy('external')],
      [{}, balancedBy('external')],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('volumes-only-grow', {
    broken: [
      [sized('20Gi'), sized('10Gi')],
      [sized('20Gi'), {}],
      [{}, sized('9.9Gi')],
      [sized('1.5Gi'), sized('1535Mi')],
      [requesting('20Gi'), requesting('19Gi')],
      [requesting('20Gi'), sized('19Gi')],
    ],
    kept: [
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
    broken: [
      [sharing('4Gi', '1Gi'), sharing('4Gi', '2Gi')],
      [sized('4Gi'), sharing('4Gi', '2Gi')],
    ],
    kept: [
      [sharing('4Gi', '1Gi'), sharing('6Gi', '2Gi')],
      [sharing('4Gi', '1Gi'), sized('4Gi')],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('medium-stays', {
    broken: [
      [{}, { storage: { medium: 'Ephemeral' } }],
      [{ storage: { medium: 'Ephemeral' } }, {}],
    ],
    kept: [
      [{}, { storage: { medium: 'Persistent' } }],
      [{ storage: { medium: 'Ephemeral' } }, { storage: { medium: 'Ephemeral', size: '20Gi' } }],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('storage-class-stays', {
    broken: [
      [{}, { storage: { storageClassName: 'fast' } }],
      [{ storage: { storageClassName: 'fast' } }, { storage: { storageClassName: 'slow' } }],
      [claimed({ storageClassName: 'fast' }), claimed({})],
    ],
    kept: [
      [{ storage: { storageClassName: 'fast' } }, { storage: { storageClassName: 'fast', size: '20Gi' } }],
      [claimed({ storageClassName: 'fast' }), { storage: { storageClassName: 'fast' } }],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('claim-template-stays', {
    broken: [
      [claimed({ accessModes: ['ReadWriteOnce'] }), claimed({ accessModes: ['ReadWriteOncePod'] })],
      [{}, claimed({ volumeMode: 'Filesystem' })],
      [
        claimed({ selector: { matchLabels: { a: 'b' } } }),
        claimed({ selector: { matchLabels: { a: 'c' } } }),
      ],
    ],
    kept: [
      [claimed({ accessModes: ['ReadWriteOnce'] }), claimed({ accessModes: ['ReadWriteOnce'] })],
      [{}, claimed({})],
    ],
  }),
  ...changesOf<EtcdClusterSpec>('recovery-only-grows', {
    broken: [
      [{ recovery: { generation: 3, from: 'Survivor' } }, { recovery: { generation: 2, from: 'Survivor' } }],
    ],
    kept: [
      [{ recovery: { generation: 2, from: 'Survivor' } }, { recovery: { generation: 2, from: 'Snapshot' } }],
      [{ recovery: { generation: 2, from: 'Survivor' } }, { recovery: { generation: 3, from: 'Survivor' } }],
      [{ recovery: { generation: 9, from: 'Survivor' } }, {}],
      [{}, { recovery: { generation: 2, from: 'Snapshot' } }],
    ],
  }),
];
