import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { EtcdOptionsSpec } from '../../src/api/types/etcd-options-spec.ts';
import { casesOf, type RuleCase } from './rule-case.ts';

const withEtcd = (etcd: EtcdOptionsSpec): EtcdClusterSpec => ({ etcd });
const withArgs = (extraArgs: Readonly<Record<string, string>>): EtcdClusterSpec => withEtcd({ extraArgs });

export const ETCD_OPTION_CASES: readonly RuleCase<EtcdClusterSpec>[] = [
  ...casesOf('election-over-heartbeat', {
    invalid: [
      withEtcd({ electionTimeoutMs: 499 }),
      withEtcd({ heartbeatIntervalMs: 201 }),
      withEtcd({ heartbeatIntervalMs: 300, electionTimeoutMs: 1_400 }),
    ],
    valid: [withEtcd({}), withEtcd({ heartbeatIntervalMs: 200 }), withEtcd({ electionTimeoutMs: 500 })],
  }),
  ...casesOf('some-quota', {
    invalid: [
      withEtcd({ quotaBackendBytes: 0 }),
      withEtcd({ quotaBackendBytes: '-1' }),
      withEtcd({ quotaBackendBytes: '1023Ki' }),
    ],
    valid: [withEtcd({ quotaBackendBytes: '1Mi' }), withEtcd({ quotaBackendBytes: 2_147_483_648 })],
  }),
  ...casesOf('compaction-with-retention', {
    invalid: [withEtcd({ autoCompactionMode: 'periodic' })],
    valid: [withEtcd({ autoCompactionRetention: '1' })],
  }),
  ...casesOf('retention-of-the-mode', {
    invalid: [
      withEtcd({ autoCompactionMode: 'revision', autoCompactionRetention: '30m' }),
      withEtcd({ autoCompactionMode: 'periodic', autoCompactionRetention: '1d' }),
      withEtcd({ autoCompactionRetention: '' }),
    ],
    valid: [
      withEtcd({ autoCompactionMode: 'revision', autoCompactionRetention: '10000' }),
      withEtcd({ autoCompactionMode: 'periodic', autoCompactionRetention: '1h30m' }),
    ],
  }),
  ...casesOf('known-extra-args', {
    invalid: [
      withArgs({ 'data-dir': '/tmp' }),
      withArgs({ 'initial-cluster': 'a=b' }),
      withArgs({ 'no-such-option': '1' }),
      withArgs({ 'max-learners': '3' }),
    ],
    valid: [withArgs({}), withArgs({ 'max-request-bytes': '3145728', 'max-txn-ops': '1024' })],
  }),
  ...casesOf('extra-args-of-type-boolean', {
    invalid: [withArgs({ 'enable-pprof': 'yes' }), withArgs({ 'enable-grpc-gateway': '' })],
    valid: [withArgs({ 'enable-pprof': 'true' })],
  }),
  ...casesOf('extra-args-of-type-integer', {
    invalid: [withArgs({ 'max-request-bytes': '3Mi' }), withArgs({ 'max-txn-ops': '-1' })],
    valid: [withArgs({ 'bcrypt-cost': '10' })],
  }),
  ...casesOf('extra-args-of-type-duration', {
    invalid: [withArgs({ 'corrupt-check-time': '1d' }), withArgs({ 'grpc-keepalive-timeout': '20' })],
    valid: [withArgs({ 'corrupt-check-time': '1h30m', 'grpc-keepalive-timeout': '0.5s' })],
  }),
  ...casesOf('extra-args-of-type-text', {
    invalid: [withArgs({ cors: 'a\nb' }), withArgs({ 'host-whitelist': '' })],
    valid: [withArgs({ cors: '*' })],
  }),
  ...casesOf('extra-args-of-type-list', {
    invalid: [withArgs({ 'cipher-suites': 'é' })],
    valid: [withArgs({ 'cipher-suites': 'TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384' })],
  }),
  ...casesOf('extra-args-of-choices', {
    invalid: [withArgs({ 'log-level': 'trace' }), withArgs({ metrics: 'some' })],
    valid: [withArgs({ 'log-level': 'debug', metrics: 'extensive' })],
  }),
  ...casesOf<EtcdClusterSpec>('extra-args-of-the-version', {
    invalid: [{ version: 'v3.5.35', ...withArgs({ 'log-format': 'json' }) }],
    valid: [
      { version: '3.6.16', ...withArgs({ 'log-format': 'json' }) },
      { version: '3.5.35', ...withArgs({ 'log-level': 'info' }) },
    ],
  }),
];
