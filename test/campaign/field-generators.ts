/** The edits that a campaign draws from: values for the fields of an EtcdCluster, and edits that cannot work. */

import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import type { Prng } from '../simulation/prng.ts';
import type { AnyModel } from '../support/any-object.ts';

/** Values by their path in the spec. `null` removes a field. */
export type Fields = Readonly<Record<string, AnyModel>>;

type Generator = {
  /** How often the field is drawn. The fields that start an operation of their own are drawn most. */
  readonly weight: number;
  /** Returns the field's new value, and the fields that a user would change with it. */
  readonly draw: (random: Prng, spec: AnyModel) => Fields;
};

/** Both classes allow expansion. */
export const STORAGE_CLASSES = ['campaign-a', 'campaign-b'] as const;
export const PRIORITY_CLASS = 'campaign';
export const PASSWORD_SECRET = 'passwords';
export const SIGNING_KEY_SECRET = 'signing-key';
export const FIRST_BACKUP = 'first';
export const REPOSITORY = 'quay.io/coreos/etcd';

export const VERSIONS = TESTED_ETCD_VERSIONS.map((version) => `v${version}`);
const SECURE = { 'security.tls.enabled': true, 'security.auth.enabled': true };
const REPLACE = { 'storage.updateStrategy': 'Replace' };
const TOLERATIONS = [{ key: 'campaign', operator: 'Exists' }];
const LINUX = { 'kubernetes.io/os': 'linux' };
const ON_LINUX = { matchExpressions: [{ key: 'kubernetes.io/os', operator: 'In', values: ['linux'] }] };
const AFFINITY = {
  nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [ON_LINUX] } },
};
const SPREAD = [{ maxSkew: 2, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' }];
const METADATA = [{ labels: { team: 'a' } }, { annotations: { note: 'b' } }, null];
const RESOURCES = ['40m', '50m', '60m'].map((cpu) => ({
  requests: { cpu, memory: '128Mi' },
  limits: { memory: '512Mi' },
}));

function valueAt(spec: AnyModel, path: string): AnyModel {
  return path.split('.').reduce((parent, name) => parent?.[name], spec);
}

/** Returns a generator that picks one of `values`, other than the current value. */
function oneOf(path: string, weight: number, values: readonly unknown[], more: Fields = {}) {
  const draw: Generator['draw'] = (random, spec) => {
    const current = JSON.stringify(valueAt(spec, path) ?? null);
    return { ...more, [path]: random.pick(values.filter((value) => JSON.stringify(value) !== current)) };
  };
  return [path, { weight, draw }] as const;
}

/** Returns a generator for a rarely drawn field that is either set or not. */
function optional(path: string, value: unknown, more: Fields = {}) {
  return oneOf(path, 1, [value, null], more);
}

function drawVersion(random: Prng, { version }: AnyModel): Fields {
  const next = VERSIONS[VERSIONS.indexOf(version) + (random.chance(0.1) ? 2 : 1)] ?? version;
  // etcd 3.5 does not have this option.
  return { version: next, ...(random.chance(0.5) && { 'etcd.extraArgs': { 'log-format': 'console' } }) };
}

function drawTls(_random: Prng, { security }: AnyModel): Fields {
  return security?.tls?.enabled === true
    ? { 'security.tls': null, 'security.auth': null }
    : { 'security.tls.enabled': true };
}

function drawAuth(_random: Prng, { security }: AnyModel): Fields {
  return security?.auth?.enabled === true ? { 'security.auth': null } : SECURE;
}

function ofTls(path: string, weight: number, values: readonly unknown[]) {
  return oneOf(`security.tls.${path}`, weight, values, { 'security.tls.enabled': true });
}

function ofAuth(path: string, value: unknown) {
  return optional(`security.auth.${path}`, value, SECURE);
}

/** A generator also covers the fields below its path. */
export const GENERATORS: ReadonlyMap<string, Generator> = new Map<string, Generator>([
  oneOf('size', 36, [0, 1, 1, 3, 3, 3, 3, 5]),
  ['version', { weight: 24, draw: drawVersion }],
  oneOf('resources', 12, RESOURCES),
  oneOf('storage.size', 10, ['768Mi', '1Gi', '2Gi'], REPLACE),
  oneOf('storage.storageClassName', 10, STORAGE_CLASSES, REPLACE),
  ['security.tls.enabled', { weight: 5, draw: drawTls }],
  ['security.auth.enabled', { weight: 6, draw: drawAuth }],
  ofTls('rotationPeriod', 2, ['1m', null]),
  ofTls('peerTLSEnabled', 1, [false, null]),
  ofTls('autoTLS', 0.2, [true, null]),
  ofTls('autoRotate', 0.2, [true, null]),
  ofTls('extraSANs', 1, [['etcd.example.com'], null]),
  ofAuth('unmanaged', 'Keep'),
  ofAuth('users', [{ name: 'shop', passwordSecret: { name: PASSWORD_SECRET }, roles: ['root'] }]),
  ofAuth('roles', [{ name: 'reader', permissions: [{ access: 'Read', key: 'shop/', prefix: true }] }]),
  ofAuth('rootPasswordSecret', { name: PASSWORD_SECRET }),
  ofAuth('jwt', { signingKeySecret: { name: SIGNING_KEY_SECRET }, signMethod: 'HS256' }),
  [
    'image',
    { weight: 1, draw: (_, { image, version }) => ({ image: image ? null : `${REPOSITORY}:${version}` }) },
  ],
  optional('storage.updateStrategy', 'Replace'),
  optional('storage.retentionPolicy', { whenScaled: 'Delete', whenDeleted: 'Delete' }),
  optional('storage.volumeClaimTemplate', { metadata: { labels: { tier: 'fast' } }, spec: {} }),
  optional('agent.resources', { requests: { cpu: '10m', memory: '96Mi' }, limits: { memory: '200Mi' } }),
  optional('etcd.quotaBackendBytes', '128Mi'),
  optional('etcd.autoCompactionRetention', '1h'),
  optional('etcd.autoCompactionMode', 'periodic', { 'etcd.autoCompactionRetention': '1h' }),
  optional('etcd.corruptionChecks', 'AfterCompaction'),
  optional('etcd.snapshotCount', 5000),
  optional('etcd.heartbeatIntervalMs', 150),
  optional('etcd.electionTimeoutMs', 1500),
  optional('etcd.extraArgs', { 'max-txn-ops': '256' }),
  oneOf('commonMetadata', 1, METADATA),
  oneOf('podTemplate.metadata', 1, METADATA),
  optional('podTemplate.nodeSelector', LINUX),
  optional('podTemplate.affinity', AFFINITY),
  optional('podTemplate.tolerations', TOLERATIONS),
  optional('podTemplate.topologySpreadConstraints', SPREAD),
  optional('podTemplate.priorityClassName', PRIORITY_CLASS),
  optional('podTemplate.imagePullSecrets', [{ name: 'registry' }]),
  optional('podTemplate.securityContext', { fsGroupChangePolicy: 'Always' }),
  optional('podTemplate.terminationGracePeriodSeconds', 30),
  optional('podTemplate.env', [{ name: 'TEAM', value: 'a' }]),
  optional('podTemplate.spec', { dnsConfig: { options: [{ name: 'ndots', value: '2' }] } }),
  optional('jobPodTemplate', { tolerations: TOLERATIONS, nodeSelector: LINUX }),
  optional('clientService', { type: 'NodePort', annotations: { note: 'c' } }),
  optional('connectionSecret.keys', { endpoints: 'urls' }),
  optional('ipFamilies', ['IPv4']),
  optional('ipFamilyPolicy', 'PreferDualStack'),
  oneOf('maintenance', 2, [{ defrag: { schedule: '* * * * *', freeRatio: 0.01 } }, null]),
  optional('backupBeforeDelete', { backupName: FIRST_BACKUP }),
  optional('onSuperseded', 'Stop'),
]);

const OTHER_ISSUER = 'needs certificates from another issuer; see the shard e2e-security';

/** The fields without a generator, each with its reason. */
export const UNDRAWN_FIELDS: Readonly<Record<string, string>> = {
  pause: 'is set by the steps pause and resume',
  recovery: 'is set by the command that the status prints after a quorum loss',
  repository: 'has only one working value on the test cluster; the defect image sets another',
  migration: 'can be set only at creation; see the shards e2e-migration*',
  'storage.medium': 'is immutable after the cluster has formed, and is drawn at creation',
  'security.networkPolicy': 'must stay true, because the strict test cluster denies all other traffic',
  'security.tls.clientTLSEnabled': 'selects the same client modes as security.tls.enabled',
  'security.tls.certificateSecret': OTHER_ISSUER,
  'security.tls.caSecret': OTHER_ISSUER,
  'security.tls.issuerRef': OTHER_ISSUER,
  'security.auth.allowPlainText': 'is meant for migrations; see the shard e2e-migration',
  'security.auth.keepRootPassword': 'publishes no password that the campaign could check',
};

/** Edits that the API server accepts but that cannot work, each with the cause that the status must name. */
export const DEFECTS = {
  request: {
    fields: { resources: { requests: { cpu: '5000', memory: '128Mi' }, limits: { memory: '512Mi' } } },
    cause: /Insufficient cpu/,
  },
  nodeSelector: {
    fields: { 'podTemplate.nodeSelector': { pool: 'missing' } },
    cause: /affinity\/selector|node selector and affinity match no node/,
  },
  image: { fields: { repository: 'quorate.test/missing', image: null }, cause: /quorate\.test\/missing/ },
  priorityClass: { fields: { 'podTemplate.priorityClassName': 'missing' }, cause: /no PriorityClass/ },
  storageClass: {
    fields: { ...REPLACE, 'storage.storageClassName': 'missing' },
    cause: /"missing" not found/,
  },
  toleration: {
    fields: { 'podTemplate.tolerations': [{ key: 'campaign', operator: 'Exists', value: 'a' }] },
    cause: /value must be empty/,
  },
  nodePort: { fields: { clientService: { type: 'NodePort', nodePort: 1 } }, cause: /nodePort/ },
} as const satisfies Record<string, { readonly fields: Fields; readonly cause: RegExp }>;

export type Defect = keyof typeof DEFECTS;
