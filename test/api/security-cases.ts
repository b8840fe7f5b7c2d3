import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { AuthSpec, TlsSpec } from '../../src/api/types/security-spec.ts';
import { casesOf, type RuleCase } from './rule-case.ts';

const withTls = (tls: TlsSpec): EtcdClusterSpec => ({ security: { tls } });
const withAuth = (auth: AuthSpec): EtcdClusterSpec => ({ security: { auth } });

const own = { certificateSecret: 'members', caSecret: 'authority' };
const issuerRef = { name: 'ours' };

export const TLS_CASES: readonly RuleCase<EtcdClusterSpec>[] = [
  ...casesOf('one-certificate-source', {
    invalid: [
      withTls({ autoTLS: true, ...own }),
      withTls({ autoTLS: true, issuerRef }),
      withTls({ issuerRef, ...own }),
    ],
    valid: [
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
    invalid: [withTls({ autoTLS: false }), withTls({ enabled: true, autoTLS: false, caSecret: 'authority' })],
    valid: [withTls({ enabled: false, autoTLS: false })],
  }),
  ...casesOf('certificate-with-authority', {
    invalid: [withTls({ certificateSecret: 'members' })],
    valid: [withTls({ enabled: true })],
  }),
  ...casesOf('nothing-encrypted-by-halves', {
    invalid: [
      withTls({ enabled: false, clientTLSEnabled: true }),
      withTls({ enabled: false, peerTLSEnabled: true, clientTLSEnabled: false }),
    ],
    valid: [withTls({ enabled: false, clientTLSEnabled: false }), withTls({ enabled: false })],
  }),
  ...casesOf('something-encrypted', {
    invalid: [withTls({ clientTLSEnabled: false, peerTLSEnabled: false })],
    valid: [
      withTls({ clientTLSEnabled: false }),
      withTls({ peerTLSEnabled: false }),
      withTls({ enabled: false, clientTLSEnabled: false, peerTLSEnabled: false }),
    ],
  }),
  ...casesOf('kind-of-the-issuers-group', {
    invalid: [
      withTls({ issuerRef: { name: 'ours', kind: 'VaultIssuer' } }),
      withTls({ issuerRef: { name: 'ours', kind: 'AWSPCAIssuer', group: 'cert-manager.io' } }),
    ],
    valid: [
      withTls({ issuerRef: { name: 'ours', kind: 'ClusterIssuer' } }),
      withTls({ issuerRef: { name: 'ours', kind: 'AWSPCAIssuer', group: 'awspca.cert-manager.io' } }),
    ],
  }),
  ...casesOf('extra-names-are-names', {
    invalid: [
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
    valid: [
      withTls({ extraSANs: [] }),
      withTls({ extraSANs: ['etcd', 'etcd.example.com', '*.etcd.example.com', '192.0.2.7'] }),
      withTls({ extraSANs: ['2001:db8::7', '::1', '::', '1::', '1:2:3:4:5:6:7:8', '1::8', '1:2::7:8'] }),
      withTls({ extraSANs: ['etcd.example.com'], issuerRef }),
    ],
  }),
  ...casesOf('extra-names-of-issued-certificates', {
    invalid: [withTls({ extraSANs: ['etcd.example.com'], ...own })],
    valid: [
      withTls({ extraSANs: ['etcd.example.com'], caSecret: 'authority' }),
      withTls({ extraSANs: [], ...own }),
    ],
  }),
  ...casesOf('rotation-of-issued-certificates', {
    invalid: [
      withTls({ rotationPeriod: '720h', ...own }),
      withTls({ rotationPeriod: '720h', autoRotate: false }),
    ],
    valid: [withTls({ rotationPeriod: '720h0m0s' }), withTls({ autoRotate: false })],
  }),
];

const passwordSecret = { name: 'password' };

export const AUTH_CASES: readonly RuleCase<EtcdClusterSpec>[] = [
  ...casesOf<EtcdClusterSpec>('auth-over-tls', {
    invalid: [
      { security: { auth: { enabled: true } } },
      { security: { auth: { enabled: true, users: [{ name: 'app', passwordSecret }] } } },
      { security: { tls: { enabled: false }, auth: { enabled: true } } },
      { security: { tls: { clientTLSEnabled: false }, auth: { enabled: true } } },
    ],
    valid: [
      { security: { tls: {}, auth: { enabled: true } } },
      { security: { tls: { peerTLSEnabled: false }, auth: { enabled: true } } },
      { security: { auth: { enabled: false, users: [{ name: 'app' }] } } },
      { security: { tls: { clientTLSEnabled: false }, auth: {} } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('root-has-its-own-secret', {
    invalid: [withAuth({ users: [{ name: 'root', passwordSecret }] })],
    valid: [withAuth({ rootPasswordSecret: passwordSecret })],
  }),
  ...casesOf<EtcdClusterSpec>('one-token-setting', {
    invalid: [
      {
        ...withAuth({ jwt: { signingKeySecret: { name: 'key' } } }),
        etcd: { extraArgs: { 'auth-token': 'simple' } },
      },
    ],
    valid: [
      withAuth({ jwt: { signingKeySecret: { name: 'key' }, signMethod: 'ES256', ttl: '1h30m' } }),
      { ...withAuth({}), etcd: { extraArgs: { 'auth-token': 'jwt,priv-key=/key,sign-method=ES256' } } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('operator-is-no-user', {
    invalid: [withAuth({ users: [{ name: 'app' }, { name: 'quorate-operator' }] })],
    valid: [withAuth({ users: [{ name: 'operator' }, { name: 'etcd-client' }] })],
  }),
  ...casesOf<EtcdClusterSpec>('root-role-is-etcds-own', {
    invalid: [withAuth({ roles: [{ name: 'root', permissions: [] }] })],
    valid: [withAuth({ roles: [{ name: 'roots' }] })],
  }),
  ...casesOf<EtcdClusterSpec>('known-roles', {
    invalid: [
      withAuth({ users: [{ name: 'app', passwordSecret, roles: ['reader'] }] }),
      withAuth({
        users: [{ name: 'app', passwordSecret, roles: ['reader', 'writer'] }],
        roles: [{ name: 'reader' }],
      }),
    ],
    valid: [
      withAuth({
        users: [{ name: 'app', passwordSecret, roles: ['reader', 'root'] }],
        roles: [{ name: 'reader', permissions: [{ access: 'Read', key: '/app/', prefix: true }] }],
      }),
    ],
  }),
  ...casesOf<EtcdClusterSpec>('permissions-name-keys', {
    invalid: [
      withAuth({ roles: [{ name: 'reader', permissions: [{ access: 'Read', key: '' }] }] }),
      withAuth({ roles: [{ name: 'reader', permissions: [{ access: 'Read', key: '', prefix: false }] }] }),
    ],
    valid: [
      withAuth({
        roles: [
          { name: 'reader', permissions: [{ access: 'Read', key: '', prefix: true }] },
          { name: 'writer', permissions: [{ access: 'Write', key: '/app' }] },
        ],
      }),
    ],
  }),
];
