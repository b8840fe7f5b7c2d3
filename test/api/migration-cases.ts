import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { MigrationSpec } from '../../src/api/types/migration.ts';
import { casesOf, changesOf, type RuleCase, type TransitionCase } from './rule-case.ts';

const migrating = (fields: Partial<MigrationSpec> = {}): EtcdClusterSpec => ({
  migration: { endpoints: ['http://etcd.shop.svc:2379'], ...fields },
});
const from = (url: string) => migrating({ endpoints: [url] });
const replacing = (size: string, storageClassName: string): EtcdClusterSpec => ({
  storage: { size, storageClassName, updateStrategy: 'Replace' },
});

export const MIGRATION_CASES: readonly RuleCase<EtcdClusterSpec>[] = [
  ...casesOf('endpoints-are-urls', {
    invalid: ['etcd:2379', 'http://etcd', 'http://etcd:2379/', 'http://root:secret@etcd:2379'].map(from),
    valid: ['https://etcd-0.etcd:2379', 'http://192.0.2.1:4001', 'http://[2001:db8::1]:2379'].map(from),
  }),
  ...casesOf('backup-or-no-backup', {
    invalid: [migrating({ backupName: 'nightly', skipBackup: true })],
    valid: [migrating({ backupName: 'nightly', skipBackup: false }), migrating({ skipBackup: true })],
  }),
  ...casesOf('migration-needs-three-members', {
    invalid: [{ ...migrating(), size: 1 }],
    valid: [{ ...migrating(), size: 5 }],
  }),
  ...casesOf('auto-tls-without-peer-tls', {
    invalid: [{ ...migrating({ peerAutoTLS: true }), security: { tls: { autoTLS: true } } }],
    valid: [
      migrating({ peerAutoTLS: true }),
      { ...migrating({ peerAutoTLS: true }), security: { tls: { autoTLS: true, peerTLSEnabled: false } } },
    ],
  }),
  ...casesOf<EtcdClusterSpec>('one-root-password', {
    invalid: [
      {
        security: {
          auth: {
            enabled: true,
            allowPlainText: true,
            keepRootPassword: true,
            rootPasswordSecret: { name: 'root' },
          },
        },
      },
    ],
    valid: [{ security: { auth: { enabled: true, allowPlainText: true, keepRootPassword: true } } }],
  }),
];

function inState(migrationState: string | undefined, cases: readonly TransitionCase<EtcdClusterSpec>[]) {
  return cases.map((each) => ({
    ...each,
    title: `${each.title} in the state ${migrationState}`,
    before: { ...each.before, migrationState },
  }));
}

export const MIGRATION_CHANGES: readonly TransitionCase<EtcdClusterSpec>[] = [
  ...changesOf<EtcdClusterSpec>('migration-from-the-start', {
    invalid: [[{}, migrating()]],
    valid: [[migrating(), migrating({ action: 'CutOver' })]],
  }),
  ...inState(
    'Paused',
    changesOf<EtcdClusterSpec>('migration-from-the-start', { invalid: [], valid: [[{}, migrating()]] }),
  ),
  ...[undefined, 'Paused', 'Retiring'].flatMap((state) =>
    inState(
      state,
      changesOf<EtcdClusterSpec>('migration-until-the-end', { invalid: [[migrating(), {}]], valid: [] }),
    ),
  ),
  ...['Completed', 'Aborted'].flatMap((state) =>
    inState(
      state,
      changesOf<EtcdClusterSpec>('migration-until-the-end', { invalid: [], valid: [[migrating(), {}]] }),
    ),
  ),
  ...changesOf<EtcdClusterSpec>('volumes-only-grow', {
    invalid: [],
    valid: [[{ storage: { size: '20Gi', storageClassName: 'slow' } }, replacing('10Gi', 'fast')]],
  }),
];
