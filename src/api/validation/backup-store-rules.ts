/** Validation rules for a backup store, shared by all specs that contain one. */

import type { BackupStore } from '../types/backup-store.ts';
import { celMatches } from './cel.ts';
import type { Rule } from './rule-definition.ts';
import { valueAt } from './value-at-field-path.ts';

const PART_OF_TYPE = { S3: 's3', GCS: 'gcs', Azure: 'azure', Local: 'local' } as const;
const PARTS = Object.entries(PART_OF_TYPE);

const PARENT_SEGMENT = '(^|/)[.][.](/|$)';

/** Returns the rules for the store at `field` of a spec. */
export function storeRules<Spec>(
  field: string,
  storeIn: (spec: Spec) => BackupStore | undefined,
): readonly Rule<Spec>[] {
  const toSpecRule = (rule: StoreRule): Rule<Spec> => ({
    ...rule,
    field: rule.part === undefined ? field : `${field}.${rule.part}`,
    isSatisfied: ({ spec }) => {
      const store = storeIn(spec);
      return store === undefined || rule.isSatisfied(store);
    },
  });
  return STORE_RULES.map(toSpecRule);
}

type StoreRule = {
  readonly name: string;
  /** The field of the store that the rule is attached to. If omitted, the rule is attached to the store. */
  readonly part?: 's3' | 'gcs' | 'azure' | 'local';
  readonly onCreateOnly?: true;
  readonly cel: string;
  readonly isSatisfied: (store: BackupStore) => boolean;
  readonly message: string;
};

/** Returns a rule that the string in `part.name` must match `pattern`. */
function patternRule(
  part: NonNullable<StoreRule['part']>,
  name: string,
  pattern: RegExp,
  advice: string,
): StoreRule {
  return {
    name: `${part}-${name}-is-valid`,
    part,
    cel: `!has(self.${name}) || ${celMatches(`self.${name}`, pattern)}`,
    isSatisfied: (store) => {
      const value = valueAt(store, `${part}.${name}`);
      return typeof value !== 'string' || pattern.test(value);
    },
    message: `${part}.${name} ${advice}`,
  };
}

const ENDPOINT = /^https?:\/\/([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?(\/[^ ?#]*)?$/;

/** A URL, `.` or `..` in a prefix would become part of the object names, or be removed before it reaches the store. */
const BAD_PREFIX = /:\/\/|(^|\/)[.][.]?(\/|$)|[^/]\/\/+[^/]/;

const REMOTE_RULES = (['s3', 'gcs', 'azure'] as const).flatMap((part): readonly StoreRule[] => [
  patternRule(
    part,
    'endpoint',
    ENDPOINT,
    'must be a URL without credentials or a query, such as https://storage.example.com:9000: start it with https:// or http://, and remove any credentials or query',
  ),
  {
    name: `${part}-path-is-a-prefix`,
    part,
    // Existing backups might be stored under such a path, so only a new EtcdBackup is rejected.
    onCreateOnly: true,
    cel: `!has(self.path) || !${celMatches('self.path', BAD_PREFIX)}`,
    isSatisfied: (store) => !BAD_PREFIX.test(store[part]?.path ?? ''),
    message: `${part}.path must be a prefix inside the bucket or container, such as etcd/production: remove any URL, "." or ".." segments, and double slashes`,
  },
]);

const STORE_RULES: readonly StoreRule[] = [
  {
    name: 'store-of-the-type',
    cel: PARTS.map(([type, part]) => `has(self.${part}) == (self.storageType == '${type}')`).join(' && '),
    isSatisfied: (store) =>
      PARTS.every(([type, part]) => (store[part] !== undefined) === (store.storageType === type)),
    message:
      'exactly one backup store must be set, and it must match storageType: set s3 for S3, gcs for GCS, azure for Azure or local for Local, and remove the others',
  },
  {
    name: 'one-kind-of-credentials',
    part: 's3',
    cel: 'has(self.accessKeySecret) == has(self.secretKeySecret) && !(has(self.credentialsSecret) && has(self.accessKeySecret))',
    isSatisfied: ({ s3 }) =>
      s3 === undefined ||
      ((s3.accessKeySecret !== undefined) === (s3.secretKeySecret !== undefined) &&
        (s3.credentialsSecret === undefined || s3.accessKeySecret === undefined)),
    message:
      "s3 has an incomplete or conflicting set of credentials: set only credentialsSecret, set both accessKeySecret and secretKeySecret, or set none of them to use the Pod's cloud identity",
  },
  {
    name: 'path-on-the-volume',
    part: 'local',
    cel: `!has(self.path) || !self.path.matches('${PARENT_SEGMENT}')`,
    isSatisfied: ({ local }) => local?.path === undefined || !new RegExp(PARENT_SEGMENT).test(local.path),
    message: 'local.path must not point outside the volume: remove ".." from the path',
  },
  ...REMOTE_RULES,
  patternRule(
    's3',
    'bucket',
    /^(arn:[^ ]+|[A-Za-z0-9._:-]+)$/,
    'must be only the bucket name, such as etcd-backups: remove s3://, and move any prefix to s3.path',
  ),
  patternRule(
    's3',
    'region',
    /^[A-Za-z0-9._-]*$/,
    'must be a region code, such as eu-central-1: use the code, and move any URL to s3.endpoint',
  ),
  patternRule(
    'gcs',
    'bucket',
    /^[a-z0-9._-]+$/,
    'must be only the bucket name, in lowercase: remove gs://, and move any prefix to gcs.path',
  ),
  patternRule(
    'azure',
    'account',
    /^[A-Za-z0-9]+$/,
    'must be only the storage account name, with letters and digits: move any URL to azure.endpoint',
  ),
  patternRule(
    'azure',
    'container',
    /^[$]?[a-z0-9-]+$/,
    'must be only the container name, with lowercase letters, digits and hyphens: move any prefix to azure.path',
  ),
  {
    name: 'kms-key-needs-kms',
    part: 's3',
    cel: "!has(self.kmsKeyID) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'",
    isSatisfied: ({ s3 }) => s3?.kmsKeyID === undefined || s3.serverSideEncryption !== 'AES256',
    message: 's3.kmsKeyID has no effect with serverSideEncryption AES256: use aws:kms, or remove kmsKeyID',
  },
];
