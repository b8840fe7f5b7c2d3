/** Specs with a value that violates the schema, and the path of that value. */
import type { KindName } from '../../src/api/validation/rules-by-resource-kind.ts';

export type TypeCase = {
  readonly kind: KindName;
  readonly spec: unknown;
  /** The path of the invalid value in the object. */
  readonly field: string;
  /** The expected message. */
  readonly message: string;
};

/** This pattern also prevents a name from escaping its namespace when the name is used in an API path. */
const NOT_A_SUBDOMAIN = 'must match ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$';

const STORE = { storageType: 'S3', s3: { bucket: 'kept', region: 'r' } };

/** Specs that an API server with the CRD schema rejects. */
export const TYPE_CASES: readonly TypeCase[] = [
  cluster({ size: '3' }, 'spec.size', 'must be an integer, but is a string'),
  cluster({ size: 2.5 }, 'spec.size', 'must be an integer, but is a decimal number'),
  cluster({ size: 11 }, 'spec.size', 'must be at most 9, but is 11'),
  cluster({ size: -1 }, 'spec.size', 'must be at least 0, but is -1'),
  cluster({ version: 3.6 }, 'spec.version', 'must be a string, but is a decimal number'),
  cluster({ pause: 'true' }, 'spec.pause', 'must be true or false, but is a string'),
  cluster({ podTemplate: true }, 'spec.podTemplate', 'must be an object, but is true'),
  cluster({ podTemplate: [] }, 'spec.podTemplate', 'must be an object, but is a list'),
  cluster({ podTemplate: { env: {} } }, 'spec.podTemplate.env', 'must be a list, but is an object'),
  cluster({ podTemplate: { env: [{ value: '1' }] } }, 'spec.podTemplate.env[0].name', 'is missing'),
  cluster(
    { podTemplate: { env: [{ name: 'A' }, { name: 7 }] } },
    'spec.podTemplate.env[1].name',
    'must be a string, but is a number',
  ),
  cluster(
    { podTemplate: { tolerations: ['all'] } },
    'spec.podTemplate.tolerations[0]',
    'must be an object, but is a string',
  ),
  cluster(
    { podTemplate: { nodeSelector: { disk: 1 } } },
    'spec.podTemplate.nodeSelector.disk',
    'must be a string, but is a number',
  ),
  cluster(
    { podTemplate: { terminationGracePeriodSeconds: 5 } },
    'spec.podTemplate.terminationGracePeriodSeconds',
    'must be at least 20, but is 5',
  ),
  cluster({ storage: { size: true } }, 'spec.storage.size', 'must be an integer or a string, but is true'),
  cluster({ storage: { medium: 'Tape' } }, 'spec.storage.medium', 'must be one of Persistent, Ephemeral'),
  cluster(
    { etcd: { extraArgs: { 'max-txn-ops': 256 } } },
    'spec.etcd.extraArgs.max-txn-ops',
    'must be a string, but is a number',
  ),
  cluster(
    { etcd: { autoCompactionRetention: 'x'.repeat(33) } },
    'spec.etcd.autoCompactionRetention',
    'must be at most 32 characters long, but is 33',
  ),
  cluster({ recovery: {} }, 'spec.recovery.generation', 'is missing'),
  cluster(
    { security: { tls: { enabled: 1 } } },
    'spec.security.tls.enabled',
    'must be true or false, but is a number',
  ),
  ...['..', '.', '../other/secrets/theirs', 'other/theirs', 'Mine', ''].flatMap((name) => [
    cluster(
      { security: { tls: { certificateSecret: name, caSecret: 'ca' } } },
      'spec.security.tls.certificateSecret',
      NOT_A_SUBDOMAIN,
    ),
    cluster(
      { security: { auth: { users: [{ name: 'app', passwordSecret: { name } }] } } },
      'spec.security.auth.users[0].passwordSecret.name',
      NOT_A_SUBDOMAIN,
    ),
    {
      kind: 'EtcdBackup' as const,
      spec: { clusterName: 'demo', ...STORE, s3: { ...STORE.s3, caSecret: { name } } },
      field: 'spec.s3.caSecret.name',
      message: NOT_A_SUBDOMAIN,
    },
  ]),
  {
    kind: 'EtcdBackup',
    spec: { clusterName: '..', ...STORE },
    field: 'spec.clusterName',
    message: 'must match ^[a-z]([-a-z0-9]*[a-z0-9])?$',
  },
  { kind: 'EtcdBackup', spec: {}, field: 'spec.clusterName', message: 'is missing' },
  {
    kind: 'EtcdBackup',
    spec: { clusterName: 'demo', ...STORE, s3: 'bucket' },
    field: 'spec.s3',
    message: 'must be an object, but is a string',
  },
  {
    kind: 'EtcdRestore',
    spec: { clusterName: 'demo', backupName: 'b', clusterTemplate: { size: '3' } },
    field: 'spec.clusterTemplate.size',
    message: 'must be an integer, but is a string',
  },
];

function cluster(spec: unknown, field: string, message: string): TypeCase {
  return { kind: 'EtcdCluster', spec, field, message };
}
