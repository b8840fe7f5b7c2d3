import type { S3Store } from '../../src/api/types/backup-store.ts';
import type { BackupRetentionPolicy, EtcdBackupSpec } from '../../src/api/types/etcd-backup.ts';
import { cronCases } from './cron-cases.ts';
import { casesOf, changesOf, namesOf, type RuleCase, type TransitionCase } from './rule-case.ts';
import { aStoreWith, storeCases, textCases } from './store-cases.ts';

const s3 = { bucket: 'backups' };
const SINGLE: EtcdBackupSpec = { clusterName: 'demo', storageType: 'S3', s3 };
const SCHEDULE: EtcdBackupSpec = { ...SINGLE, schedule: '0 2 * * *' };
const withS3 = (more: Partial<S3Store>): EtcdBackupSpec => ({ ...SINGLE, s3: { ...s3, ...more } });
const onVolume = (path: string): EtcdBackupSpec => ({
  clusterName: 'demo',
  storageType: 'Local',
  local: { claimName: 'backups', path },
});

const retaining = (retentionPolicy: BackupRetentionPolicy): EtcdBackupSpec => ({
  ...SCHEDULE,
  retentionPolicy,
});

const SPANS = { invalid: ['1y', '30', '1.5h', '30 days'], valid: ['30d', '1h30m'] };

export const BACKUP_CASES: readonly RuleCase<EtcdBackupSpec>[] = [
  ...namesOf('name-is-short', SINGLE, { invalid: ['n'.repeat(53)], valid: ['n'.repeat(52), '0.nightly'] }),
  ...casesOf<EtcdBackupSpec>('store-of-the-type', {
    invalid: [
      { clusterName: 'demo', storageType: 'S3' },
      { ...SINGLE, storageType: 'GCS' },
      { ...SINGLE, local: { claimName: 'backups' } },
    ],
    valid: [
      SINGLE,
      { clusterName: 'demo', storageType: 'GCS', gcs: { bucket: 'backups' } },
      { clusterName: 'demo', storageType: 'Azure', azure: { account: 'ours', container: 'backups' } },
      { clusterName: 'demo', storageType: 'Local', local: { claimName: 'backups' } },
    ],
  }),
  ...casesOf<EtcdBackupSpec>('cpu-request-within-limit', {
    invalid: [{ ...SINGLE, resources: { requests: { cpu: 2 }, limits: { cpu: 1 } } }],
    valid: [{ ...SINGLE, resources: { requests: { cpu: 1 }, limits: { cpu: 1 } } }],
  }),
  ...casesOf<EtcdBackupSpec>('memory-request-within-limit', {
    invalid: [{ ...SINGLE, resources: { requests: { memory: '1Gi' }, limits: { memory: '1G' } } }],
    valid: [{ ...SINGLE, resources: {} }],
  }),
  ...casesOf<EtcdBackupSpec>('rate-limit-at-least', {
    invalid: [
      { ...SINGLE, rateLimit: '20' },
      { ...SINGLE, rateLimit: 0 },
      { ...SINGLE, rateLimit: '-20Mi' },
    ],
    valid: [
      { ...SINGLE, rateLimit: '20Mi' },
      { ...SINGLE, rateLimit: 1_048_576 },
    ],
  }),
  ...casesOf<EtcdBackupSpec>('one-kind-of-credentials', {
    invalid: [
      withS3({ accessKeySecret: 'a' }),
      withS3({ secretKeySecret: 'a' }),
      withS3({ accessKeySecret: 'a', secretKeySecret: 'b', credentialsSecret: { name: 'c' } }),
    ],
    valid: [
      withS3({ accessKeySecret: 'a', secretKeySecret: 'a' }),
      withS3({ credentialsSecret: { name: 'c' }, endpoint: 'https://minio:9000', forcePathStyle: true }),
    ],
  }),
  ...cronCases<EtcdBackupSpec>('schedule', (schedule) => ({ ...SINGLE, schedule })),
  ...cronCases<EtcdBackupSpec>('drill', (schedule) => ({ ...SCHEDULE, drill: { schedule } })),
  ...textCases<EtcdBackupSpec>('time-zone-exists', (timeZone) => ({ ...SCHEDULE, timeZone }), {
    invalid: ['UTC+8', 'CEST', 'europe/berlin', 'Europe/berlin', 'Local', '+08:00', 'Europe/Atlantis'],
    valid: ['Europe/Berlin', 'UTC', 'Etc/GMT-8', 'Asia/Kolkata', 'America/Port-au-Prince'],
  }),
  ...textCases<EtcdBackupSpec>('one-time-zone', (schedule) => ({ ...SINGLE, schedule, timeZone: 'UTC' }), {
    invalid: ['TZ=UTC @daily'],
    valid: ['@daily'],
  }),
  ...textCases<EtcdBackupSpec>(
    'max-age-is-a-time-span',
    (maxAge) => ({ ...SCHEDULE, retentionPolicy: { maxAge } }),
    SPANS,
  ),
  ...textCases<EtcdBackupSpec>(
    'max-lag-is-a-time-span',
    (maxLag) => ({ ...SCHEDULE, continuous: { maxLag } }),
    SPANS,
  ),
  ...textCases<EtcdBackupSpec>('ttl-is-a-time-span', (ttl) => ({ ...SINGLE, ttl }), SPANS),
  ...storeCases<EtcdBackupSpec>((store) => ({ clusterName: 'demo', ...store })),
  ...(['s3', 'gcs', 'azure'] as const).flatMap((part) =>
    textCases<EtcdBackupSpec>(
      `${part}-path-is-a-prefix`,
      (path) => ({ clusterName: 'demo', ...aStoreWith(part, { path }) }),
      {
        invalid: ['s3://backups/etcd', './etcd', 'a/../b', 'a//b'],
        valid: ['etcd/production', '/etcd/', 'v1.2/.hidden', ''],
      },
    ),
  ),
  ...casesOf<EtcdBackupSpec>('path-on-the-volume', {
    invalid: [onVolume('../other'), onVolume('a/../../b'), onVolume('..')],
    valid: [onVolume('a/..b/c..'), onVolume('')],
  }),
  ...casesOf<EtcdBackupSpec>('suspend-a-schedule', {
    invalid: [{ ...SINGLE, suspend: true }],
    valid: [
      { ...SINGLE, suspend: false },
      { ...SCHEDULE, suspend: true },
    ],
  }),
  ...casesOf<EtcdBackupSpec>('time-zone-of-a-schedule', {
    invalid: [{ ...SINGLE, timeZone: 'Europe/Berlin' }],
    valid: [{ ...SCHEDULE, timeZone: 'Europe/Berlin' }],
  }),
  ...casesOf<EtcdBackupSpec>('drill-of-a-schedule', {
    invalid: [{ ...SINGLE, drill: { schedule: '@weekly' } }],
    valid: [{ ...SCHEDULE, drill: { schedule: '@weekly' } }],
  }),
  ...casesOf<EtcdBackupSpec>('secrets-are-encrypted', {
    invalid: [{ ...SINGLE, includeSecrets: true }],
    valid: [
      { ...SINGLE, includeSecrets: true, encryption: { keySecret: { name: 'key' } } },
      { ...SINGLE, includeSecrets: false },
    ],
  }),
  ...casesOf<EtcdBackupSpec>('continuous-schedule', {
    invalid: [{ ...SINGLE, continuous: { maxLag: '10s' } }],
    valid: [
      { ...SCHEDULE, continuous: { maxLag: '10s' } },
      { ...SCHEDULE, continuous: {} },
    ],
  }),
  ...casesOf<EtcdBackupSpec>('keep-has-a-count', {
    invalid: [retaining({ keep: {} }), retaining({ maxAge: '90d', keep: {} })],
    valid: [retaining({}), retaining({ keep: { hourly: 1 } }), retaining({ keep: { monthly: 3 } })],
  }),
  ...textCases<EtcdBackupSpec>('max-age-above-zero', (maxAge) => retaining({ maxAge }), {
    invalid: ['0s', '00d0h'],
    valid: ['10d', '0d1h'],
  }),
  ...textCases<EtcdBackupSpec>(
    'changes-max-age-is-a-time-span',
    (changesMaxAge) => retaining({ changesMaxAge }),
    SPANS,
  ),
  ...textCases<EtcdBackupSpec>(
    'changes-max-age-above-zero',
    (changesMaxAge) => retaining({ changesMaxAge }),
    {
      invalid: ['0s', '00d0h'],
      valid: ['7d', '0d1h'],
    },
  ),
  ...casesOf<EtcdBackupSpec>('retention-of-a-schedule', {
    invalid: [{ ...SINGLE, retentionPolicy: { maxBackups: 3 } }],
    valid: [
      { ...SCHEDULE, retentionPolicy: { maxBackups: 30, maxAge: '30d' } },
      { ...SINGLE, ttl: '72h' },
    ],
  }),
];

export const BACKUP_CHANGES: readonly TransitionCase<EtcdBackupSpec>[] = [
  ...changesOf<EtcdBackupSpec>('single-backup-stays', {
    invalid: [
      [SINGLE, { ...SINGLE, clusterName: 'other' }],
      [SINGLE, withS3({ path: 'elsewhere' })],
      [SINGLE, { ...SINGLE, compression: true }],
      [SINGLE, SCHEDULE],
    ],
    valid: [
      [SINGLE, { ...SINGLE, ttl: '72h' }],
      [SINGLE, SINGLE],
    ],
  }),
  ...changesOf<EtcdBackupSpec>('keep-has-a-count-after-update', {
    invalid: [
      [SCHEDULE, retaining({ keep: {} })],
      [retaining({ keep: { daily: 7 } }), retaining({ keep: {} })],
    ],
    valid: [[retaining({ keep: { daily: 7 } }), SCHEDULE]],
  }),
  ...changesOf<EtcdBackupSpec>('max-age-above-zero-after-update', {
    invalid: [[retaining({ maxAge: '30d' }), retaining({ maxAge: '0d' })]],
    valid: [[SCHEDULE, retaining({ maxAge: '30d' })]],
  }),
  ...changesOf<EtcdBackupSpec>('schedule-stays-one', {
    invalid: [
      [SCHEDULE, SINGLE],
      [SCHEDULE, { ...SCHEDULE, clusterName: 'other' }],
    ],
    valid: [
      [SCHEDULE, { ...SCHEDULE, schedule: '@daily', suspend: true, compression: true }],
      [SCHEDULE, { ...SCHEDULE, s3: { bucket: 'other' } }],
    ],
  }),
];
