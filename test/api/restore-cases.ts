import type { EtcdRestoreSpec } from '../../src/api/types/etcd-restore.ts';
import { cronCases } from './cron-cases.ts';
import { casesOf, changesOf, namesOf, type RuleCase, type TransitionCase } from './rule-case.ts';
import { storeCases } from './store-cases.ts';

const PLAIN: EtcdRestoreSpec = { clusterName: 'demo', backupName: 'nightly' };
const REHEARSAL: EtcdRestoreSpec = { ...PLAIN, dryRun: true };
const clusterName = 'demo';
const UPLOADED: EtcdRestoreSpec = { clusterName, upload: { sha256: 'a'.repeat(64), bytes: 20_512 } };

const KEYS = { ...PLAIN, restoreType: 'Keys', keys: { prefix: '/app/' } } as const;

export const RESTORE_CASES: readonly RuleCase<EtcdRestoreSpec>[] = [
  ...namesOf('name-is-short', PLAIN, { invalid: ['n'.repeat(53)], valid: ['n'.repeat(52)] }),
  ...casesOf<EtcdRestoreSpec>('one-backup', {
    invalid: [
      { clusterName },
      { ...PLAIN, source: { storageType: 'S3', s3: { bucket: 'backups' }, path: 'nightly/1.db' } },
    ],
    valid: [
      PLAIN,
      { clusterName, source: { storageType: 'S3', s3: { bucket: 'backups' }, path: 'nightly/1.db' } },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('upload-is-one-state', {
    invalid: [
      { ...UPLOADED, pointInTime: { revision: 7 } },
      { ...UPLOADED, history: 'a1' },
    ],
    valid: [UPLOADED],
  }),
  ...casesOf<EtcdRestoreSpec>('template-has-no-migration', {
    invalid: [{ ...PLAIN, clusterTemplate: { migration: { endpoints: ['http://etcd:2379'] } } }],
    valid: [],
  }),
  ...casesOf<EtcdRestoreSpec>('survivor-replaces', {
    invalid: [
      { clusterName, survivor: 'Newest' },
      { clusterName, survivor: 'Newest', restoreType: 'Replace', pointInTime: { revision: 7 } },
    ],
    valid: [{ clusterName, survivor: 'demo-2', restoreType: 'Replace' }],
  }),
  ...casesOf<EtcdRestoreSpec>('survivor-has-no-history', {
    invalid: [{ clusterName, survivor: 'Newest', restoreType: 'Replace', history: 'a1' }],
    valid: [{ ...PLAIN, history: 'a1.2' }],
  }),
  ...storeCases<EtcdRestoreSpec>((store) => ({ clusterName, source: { ...store, path: 'team/demo/' } })),
  ...casesOf<EtcdRestoreSpec>('store-of-the-type', {
    invalid: [{ clusterName, source: { storageType: 'GCS', s3: { bucket: 'backups' }, path: 'x' } }],
    valid: [{ clusterName, source: { storageType: 'Local', local: { claimName: 'backups' }, path: 'x' } }],
  }),
  ...casesOf<EtcdRestoreSpec>('restore-cpu-request-within-limit', {
    invalid: [{ ...PLAIN, resources: { requests: { cpu: 2 }, limits: { cpu: 1 } } }],
    valid: [{ ...PLAIN, resources: { requests: { cpu: 1 }, limits: { cpu: 1 } } }],
  }),
  ...casesOf<EtcdRestoreSpec>('restore-memory-request-within-limit', {
    invalid: [{ ...PLAIN, resources: { requests: { memory: '1Gi' }, limits: { memory: '1G' } } }],
    valid: [{ ...PLAIN, resources: {} }],
  }),
  ...casesOf<EtcdRestoreSpec>('one-kind-of-credentials', {
    invalid: [
      {
        clusterName,
        source: { storageType: 'S3', s3: { bucket: 'backups', accessKeySecret: 'a' }, path: 'x' },
      },
    ],
    valid: [],
  }),
  ...casesOf<EtcdRestoreSpec>('path-on-the-volume', {
    invalid: [
      { clusterName, source: { storageType: 'Local', local: { claimName: 'c', path: '..' }, path: 'x' } },
    ],
    valid: [],
  }),
  ...casesOf<EtcdRestoreSpec>('one-point-in-time', {
    invalid: [
      { ...PLAIN, pointInTime: {} },
      { ...PLAIN, pointInTime: { time: '2026-01-02T03:04:05Z', revision: 7 } },
    ],
    valid: [
      { ...PLAIN, pointInTime: { time: '2026-01-02T03:04:05Z' } },
      { ...PLAIN, pointInTime: { revision: 7 } },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('dry-run-of-a-replacement', {
    invalid: [{ ...UPLOADED, dryRun: true }],
    valid: [REHEARSAL, { ...UPLOADED, dryRun: true, restoreType: 'Replace' }, { ...UPLOADED, dryRun: false }],
  }),
  ...casesOf<EtcdRestoreSpec>('options-of-a-new-cluster', {
    invalid: [
      { ...PLAIN, restoreType: 'Replace', restoreSecrets: true },
      { ...UPLOADED, clusterOverrides: { size: 1 } },
    ],
    valid: [
      { ...PLAIN, takeOver: true, restoreSecrets: true, clusterOverrides: { size: 1 } },
      { ...PLAIN, restoreType: 'Replace', takeOver: false },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('takeover-of-a-backup', {
    invalid: [{ ...UPLOADED, takeOver: true }],
    valid: [{ ...PLAIN, restoreType: 'Replace', takeOver: true }],
  }),
  ...casesOf<EtcdRestoreSpec>('keys-and-their-type', {
    invalid: [
      { ...KEYS, restoreType: 'Replace' },
      { ...KEYS, restoreType: 'New' },
      { ...PLAIN, restoreType: 'Keys' },
    ],
    valid: [KEYS, { ...KEYS, clusterID: 'abc' }],
  }),
  ...casesOf<EtcdRestoreSpec>('options-of-keys', {
    invalid: [
      { ...KEYS, takeOver: true },
      { ...KEYS, requireQuorumLoss: true },
      { ...UPLOADED, restoreType: 'Keys', keys: KEYS.keys },
    ],
    valid: [{ ...KEYS, takeOver: false }],
  }),
  ...casesOf<EtcdRestoreSpec>('keys-are-unchanged-since', {
    invalid: [
      { ...KEYS, keys: { prefix: '/', overwrite: true } },
      { ...KEYS, keys: { prefix: '/', delete: true } },
    ],
    valid: [
      { ...KEYS, keys: { prefix: '/', delete: true, unchangedSince: 7 } },
      { ...KEYS, keys: { prefix: '/', delete: true }, dryRun: true },
    ],
  }),
  ...cronCases<EtcdRestoreSpec>('rehearsal', (schedule) => ({ ...REHEARSAL, schedule })),
  ...casesOf<EtcdRestoreSpec>('max-data-age-is-a-time-span', {
    invalid: [{ ...REHEARSAL, maxDataAge: 'soon' }],
    valid: [{ ...REHEARSAL, maxDataAge: '2d' }],
  }),
  ...casesOf<EtcdRestoreSpec>('template-or-overrides', {
    invalid: [{ ...PLAIN, clusterTemplate: {}, clusterOverrides: {} }],
    valid: [{ ...PLAIN, clusterTemplate: {} }],
  }),
  ...casesOf<EtcdRestoreSpec>('newest-of-a-name', {
    invalid: [{ clusterName: 'demo', restoreType: 'Replace', survivor: 'Newest', newest: true }],
    valid: [{ ...REHEARSAL, takeOver: true, newest: true }],
  }),
  ...casesOf<EtcdRestoreSpec>('options-of-a-rehearsal', {
    invalid: [
      { ...PLAIN, schedule: '@daily' },
      { ...REHEARSAL, restoreType: 'Replace', maxDataAge: '5m' },
    ],
    valid: [{ ...REHEARSAL, schedule: '@daily', maxDataAge: '5m' }],
  }),
  ...casesOf<EtcdRestoreSpec>('template-of-a-new-cluster', {
    invalid: [{ ...PLAIN, restoreType: 'Replace', clusterTemplate: {} }],
    valid: [
      { ...PLAIN, restoreType: 'New', clusterTemplate: { size: 3 } },
      { ...PLAIN, clusterTemplate: {} },
      { ...PLAIN, restoreType: 'Replace' },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('preconditions-of-a-replacement', {
    invalid: [
      { ...PLAIN, clusterID: 'c1' },
      { ...PLAIN, requireQuorumLoss: true },
    ],
    valid: [{ ...PLAIN, restoreType: 'Replace', clusterID: 'c1', requireQuorumLoss: true }],
  }),
  ...casesOf<EtcdRestoreSpec>('folders-are-the-agents', {
    invalid: [
      { ...PLAIN, dataDir: '/data' },
      { ...PLAIN, walDir: '/wal' },
    ],
    valid: [{ ...PLAIN, dataDir: '' }],
  }),
  ...casesOf<EtcdRestoreSpec>('odd-size', {
    invalid: [{ ...PLAIN, clusterTemplate: { size: 4 } }],
    valid: [{ ...PLAIN, clusterTemplate: { size: 5 } }],
  }),
  ...casesOf<EtcdRestoreSpec>('volume-holds-etcd', {
    invalid: [{ ...PLAIN, clusterTemplate: { storage: { size: '1Mi' } } }],
    valid: [],
  }),
];

export const RESTORE_CHANGES: readonly TransitionCase<EtcdRestoreSpec>[] = changesOf<EtcdRestoreSpec>(
  'restore-stays',
  {
    invalid: [
      [PLAIN, { ...PLAIN, backupName: 'other' }],
      [PLAIN, { ...PLAIN, clusterTemplate: { size: 3 } }],
    ],
    valid: [[PLAIN, PLAIN]],
  },
);
