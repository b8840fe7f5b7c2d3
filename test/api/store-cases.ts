import type { BackupStore } from '../../src/api/types/backup-store.ts';
import type { RuleCase } from './rule-case.ts';
import { casesOf } from './rule-case.ts';

const STORES = {
  s3: { storageType: 'S3', s3: { bucket: 'backups' } },
  gcs: { storageType: 'GCS', gcs: { bucket: 'backups' } },
  azure: { storageType: 'Azure', azure: { account: 'ours', container: 'backups' } },
} as const;

export function aStoreWith(part: keyof typeof STORES, fields: object): BackupStore {
  return { ...STORES[part], [part]: { ...Object(STORES[part])[part], ...fields } };
}

/** Returns the cases for a rule about one string field. */
export function textCases<Spec>(
  rule: string,
  specOf: (text: string) => Spec,
  { invalid, valid }: { readonly invalid: readonly string[]; readonly valid: readonly string[] },
): readonly RuleCase<Spec>[] {
  return casesOf<Spec>(rule, { invalid: invalid.map(specOf), valid: valid.map(specOf) });
}

/** Returns the cases of the rules that apply to the store of a backup and of a restore. */
export function storeCases<Spec>(specOf: (store: BackupStore) => Spec): readonly RuleCase<Spec>[] {
  const cases = (
    part: keyof typeof STORES,
    field: string,
    invalid: readonly string[],
    valid: readonly string[],
  ) =>
    textCases(`${part}-${field}-is-valid`, (text) => specOf(aStoreWith(part, { [field]: text })), {
      invalid,
      valid,
    });
  return [
    ...(['s3', 'gcs', 'azure'] as const).flatMap((part) =>
      cases(
        part,
        'endpoint',
        ['minio:9000', 's3://backups', 'https://key:secret@minio', 'https://minio?sig=1', 'https://minio '],
        ['https://minio.storage:9000/', 'http://[fd00::1]:9000', 'http://127.0.0.1:10000/account'],
      ),
    ),
    ...cases(
      's3',
      'bucket',
      ['s3://backups', 'backups/etcd', 'my backups'],
      ['My_Old.Bucket', 'tenant:backups'],
    ),
    ...cases('s3', 'region', ['EU (Frankfurt)', 'https://s3.example'], ['eu-central-1', 'auto']),
    ...cases('gcs', 'bucket', ['gs://backups', 'Backups'], ['backups.example_1']),
    ...cases('azure', 'account', ['ours.blob.core'], ['ours1']),
    ...cases('azure', 'container', ['backups/etcd', 'Backups'], ['etcd-backups']),
    ...textCases(
      'kms-key-needs-kms',
      (serverSideEncryption) => specOf(aStoreWith('s3', { serverSideEncryption, kmsKeyID: 'k' })),
      {
        invalid: ['AES256'],
        valid: ['aws:kms'],
      },
    ),
  ];
}
