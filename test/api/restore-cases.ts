import type { EtcdRestoreSpec } from '../../src/api/types/etcd-restore.ts';
import { casesOf, changesOf, namesOf, type RuleCase, type TransitionCase } from './rule-case.ts';
import { storeCases } from './store-cases.ts';

const PLAIN: EtcdRestoreSpec = { clusterName: 'demo', backupName: 'nightly' };
const clusterName = 'demo';

export const RESTORE_CASES: readonly RuleCase<EtcdRestoreSpec>[] = [
  ...namesOf('name-is-short', PLAIN, { broken: ['n'.repeat(53)], kept: ['n'.repeat(52)] }),
  ...casesOf<EtcdRestoreSpec>('one-backup', {
    broken: [
      { clusterName },
      { ...PLAIN, source: { storageType: 'S3', s3: { bucket: 'backups' }, path: 'nightly/1.db' } },
    ],
    kept: [
      PLAIN,
      { clusterName, source: { storageType: 'S3', s3: { bucket: 'backups' }, path: 'nightly/1.db' } },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('survivor-replaces', {
    broken: [
      { clusterName, survivor: 'Newest' },
      { clusterName, survivor: 'Newest', restoreType: 'Replace', pointInTime: { revision: 7 } },
    ],
    kept: [{ clusterName, survivor: 'demo-2', restoreType: 'Replace' }],
  }),
  ...casesOf<EtcdRestoreSpec>('survivor-has-no-history', {
    broken: [{ clusterName, survivor: 'Newest', restoreType: 'Replace', history: 'a1' }],
    kept: [{ ...PLAIN, history: 'a1.2' }],
  }),
  ...storeCases<EtcdRestoreSpec>((store) => ({ clusterName, source: { ...store, path: 'team/demo/' } })),
  ...casesOf<EtcdRestoreSpec>('store-of-the-type', {
    broken: [{ clusterName, source: { storageType: 'GCS', s3: { bucket: 'backups' }, path: 'x' } }],
    kept: [{ clusterName, source: { storageType: 'Local', local: { claimName: 'backups' }, path: 'x' } }],
  }),
  ...casesOf<EtcdRestoreSpec>('restore-cpu-request-within-limit', {
    broken: [{ ...PLAIN, resources: { requests: { cpu: 2 }, limits: { cpu: 1 } } }],
    kept: [{ ...PLAIN, resources: { requests: { cpu: 1 }, limits: { cpu: 1 } } }],
  }),
  ...casesOf<EtcdRestoreSpec>('restore-memory-request-within-limit', {
    broken: [{ ...PLAIN, resources: { requests: { memory: '1Gi' }, limits: { memory: '1G' } } }],
    kept: [{ ...PLAIN, resources: {} }],
  }),
  ...casesOf<EtcdRestoreSpec>('one-kind-of-credentials', {
    broken: [
      {
        clusterName,
        source: { storageType: 'S3', s3: { bucket: 'backups', accessKeySecret: 'a' }, path: 'x' },
      },
    ],
    kept: [],
  }),
  ...casesOf<EtcdRestoreSpec>('path-on-the-volume', {
    broken: [
      { clusterName, source: { storageType: 'Local', local: { claimName: 'c', path: '..' }, path: 'x' } },
    ],
    kept: [],
  }),
  ...casesOf<EtcdRestoreSpec>('one-point-in-time', {
    broken: [
      { ...PLAIN, pointInTime: {} },
      { ...PLAIN, pointInTime: { time: '2026-01-02T03:04:05Z', revision: 7 } },
    ],
    kept: [
      { ...PLAIN, pointInTime: { time: '2026-01-02T03:04:05Z' } },
      { ...PLAIN, pointInTime: { revision: 7 } },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('dry-run-of-a-replacement', {
    broken: [{ ...PLAIN, dryRun: true }],
    kept: [
      { ...PLAIN, dryRun: true, restoreType: 'Replace' },
      { ...PLAIN, dryRun: false },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('template-of-a-new-cluster', {
    broken: [{ ...PLAIN, restoreType: 'Replace', clusterTemplate: {} }],
    kept: [
      { ...PLAIN, restoreType: 'New', clusterTemplate: { size: 3 } },
      { ...PLAIN, clusterTemplate: {} },
      { ...PLAIN, restoreType: 'Replace' },
    ],
  }),
  ...casesOf<EtcdRestoreSpec>('preconditions-of-a-replacement', {
    broken: [
      { ...PLAIN, clusterID: 'c1' },
      { ...PLAIN, requireQuorumLoss: true },
    ],
    kept: [{ ...PLAIN, restoreType: 'Replace', clusterID: 'c1', requireQuorumLoss: true }],
  }),
  ...casesOf<EtcdRestoreSpec>('folders-are-the-agents', {
    broken: [
      { ...PLAIN, dataDir: '/data' },
      { ...PLAIN, walDir: '/wal' },
    ],
    kept: [{ ...PLAIN, dataDir: '' }],
  }),
  ...casesOf<EtcdRestoreSpec>('odd-size', {
    broken: [{ ...PLAIN, clusterTemplate: { size: 4 } }],
    kept: [{ ...PLAIN, clusterTemplate: { size: 5 } }],
  }),
  ...casesOf<EtcdRestoreSpec>('volume-holds-etcd', {
    broken: [{ ...PLAIN, clusterTemplate: { storage: { size: '1Mi' } } }],
    kept: [],
  }),
];

export const RESTORE_CHANGES: readonly TransitionCase<EtcdRestoreSpec>[] = changesOf<EtcdRestoreSpec>(
  'restore-stays',
  {
    broken: [
      [PLAIN, { ...PLAIN, backupName: 'other' }],
      [PLAIN, { ...PLAIN, clusterTemplate: { size: 3 } }],
    ],
    kept: [[PLAIN, PLAIN]],
  },
);
