/** Rules about where backups are stored, for whatever spec contains such a place. */

import type { BackupStore } from '../types/backup-store.ts';
import { matches } from './cel.ts';
import type { Rule } from './rule.ts';
import { valueAt } from './value-at.ts';

const PART_OF_TYPE = { S3: 's3', GCS: 'gcs', Azure: 'azure', Local: 'local' } as const;
const PARTS = Object.entries(PART_OF_TYPE);

const UPWARDS = '(^|/)[.][.](/|$)';

/** The rules for the store at `field` of a spec. */
export function storeRules<Spec>(
  field: string,
  storeIn: (spec: Spec) => BackupStore | undefined,
): readonly Rule<Spec>[] {
  const ofStore = (rule: StoreRule): Rule<Spec> => ({
    ...rule,
    field: rule.part === undefined ? field : `${field}.${rule.part}`,
    isKept: ({ spec }) => {
      const store = storeIn(spec);
      return store === undefined || rule.isKept(store);
    },
  });
  return STORE_RULES.map(ofStore);
}

type StoreRule = {
  readonly name: string;
  /** The part of the store it hangs on; the store itself when left out. */
  readonly part?: 's3' | 'gcs' | 'azure' | 'local';
  readonly ofNew?: true;
  readonly cel: string;
  readonly isKept: (store: BackupStore) => boolean;
  readonly message: string;
};

/** A rule that the text in `part.name` matches `pattern`. */
function textRule(
  part: NonNullable<StoreRule['part']>,
  name: string,
  pattern: RegExp,
  advice: string,
): StoreRule {
  return {
    name: `${part}-${name}-is-valid`,
    part,
    cel: `!has(self.${name}) || ${matches(`self.${name}`, pattern)}`,
    isKept: (store) => {
      const value = valueAt(store, `${part}.${name}`);
      return typeof value !== 'string' || pattern.test(value);
    },
    message: `${part}.${name} ${advice}`,
  };
}

const ENDPOINT = /^https?:\/\/([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?(\/[^ ?#]*)?$/;

/** A URL, `.` and `..` would become part of the objects' names, or be removed on the way to the store. */
const BAD_PREFIX = /:\/\/|(^|\/)[.][.]?(\/|$)|[^/]\/\/+[^/]/;

const REMOTE_RULES = (['s3', 'gcs', 'azure'] as const).flatMap((part): readonly StoreRule[] => [
  textRule(
    part,
    'endpoint',
    ENDPOINT,
    'must be a URL without credentials or a query, such as https://storage.example.com:9000: add https:// or http://, and remove the rest',
  ),
  {
    name: `${part}-path-is-a-prefix`,
    part,
    // Existing backups may be stored below such a path, so only a new EtcdBackup is rejected.
    ofNew: true,
    cel: `!has(self.path) || !${matches('self.path', BAD_PREFIX)}`,
    isKept: (store) => !BAD_PREFIX.test(store[part]?.path ?? ''),
    message: `${part}.path is a prefix inside the bucket or container, such as etcd/production: remove the URL, "." and "..", and doubled slashes`,
  },
]);

const STORE_RULES: readonly StoreRule[] = [
  {
    name: 'store-of-the-type',
    cel: PARTS.map(([type, part]) => `has(self.${part}) == (self.storageType == '${type}')`).join(' && '),
    isKept: (store) =>
      PARTS.every(([type, part]) => (store[part] !== undefined) === (store.storageType === type)),
    message:
      'storageType S3 needs s3, GCS needs gcs, Azure needs azure, Local needs local, and no other of them: add the one, remove the others',
  },
  {
    name: 'one-kind-of-credentials',
    part: 's3',
    cel: 'has(self.accessKeySecret) == has(self.secretKeySecret) && !(has(self.credentialsSecret) && has(self.accessKeySecret))',
    isKept: ({ s3 }) =>
      s3 === undefined ||
      ((s3.accessKeySecret !== undefined) === (s3.secretKeySecret !== undefined) &&
        (s3.credentialsSecret === undefined || s3.accessKeySecret === undefined)),
    message:
      "s3 takes credentialsSecret alone, or accessKeySecret and secretKeySecret together, or none of them for the Pod's own identity: remove or add what is too much or too little",
  },
  {
    name: 'path-on-the-volume',
    part: 'local',
    cel: `!has(self.path) || !self.path.matches('${UPWARDS}')`,
    isKept: ({ local }) => local?.path === undefined || !new RegExp(UPWARDS).test(local.path),
    message: 'local.path must stay on the volume: remove ".." from it',
  },
  ...REMOTE_RULES,
  textRule(
    's3',
    'bucket',
    /^(arn:[^ ]+|[A-Za-z0-9._:-]+)$/,
    'is only the name of the bucket, such as etcd-backups: remove s3://, and move a prefix to s3.path',
  ),
  textRule(
    's3',
    'region',
    /^[A-Za-z0-9._-]*$/,
    'is the code of a region, such as eu-central-1: use the code, and move a URL to s3.endpoint',
  ),
  textRule(
    'gcs',
    'bucket',
    /^[a-z0-9._-]+$/,
    'is only the name of the bucket, in lower case: remove gs://, and move a prefix to gcs.path',
  ),
  textRule(
    'azure',
    'account',
    /^[A-Za-z0-9]+$/,
    'is only the name of the storage account, with letters and digits: move a URL to azure.endpoint',
  ),
  textRule(
    'azure',
    'container',
    /^[$]?[a-z0-9-]+$/,
    'is only the name of the container, with lower-case letters, digits and hyphens: move a prefix to azure.path',
  ),
  {
    name: 'kms-key-needs-kms',
    part: 's3',
    cel: "!has(self.kmsKeyID) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'",
    isKept: ({ s3 }) => s3?.kmsKeyID === undefined || s3.serverSideEncryption !== 'AES256',
    message: 's3.kmsKeyID has no effect with serverSideEncryption AES256: use aws:kms, or remove kmsKeyID',
  },
];
