/** A fake of the chart's templates. `test/integration/etcd-chart-model.test.ts` compares it with Helm's output. */
import { createHash } from 'node:crypto';
import { type ChartConfig, tlsModeOf } from '../../../src/chart/config.ts';
import { opaqueSecret } from '../../../src/resources/connection-secret.ts';
import { CLUSTER_LABEL } from '../../../src/resources/labels.ts';
import { ROOT_PASSWORD_KEY } from '../../../src/resources/published-password.ts';
import { TLS_ANNOTATION, tlsAnnotationOf } from '../../../src/resources/tls-mode.ts';
import type { Json } from '../operator/object-store.ts';
import { CLUSTER } from '../operator/stage.ts';

/** The names of the user's Secrets. */
export const VAULT = 'vault';
export const OWN_TLS = 'own-tls';

export const TOO_MANY_CPUS = 999;

export type Values = {
  readonly size: number;
  readonly version: string;
  /** Represents any other value that changes the Pod template. No node has `TOO_MANY_CPUS`. */
  readonly cpu: number;
  readonly auth: 'none' | 'generated' | 'existingSecret' | { readonly rootPassword: string };
  readonly hasOwnTls: boolean;
  readonly restore: ChartConfig['restore'];
  /** `persistence.enabled: false`. No action changes it. */
  readonly isEphemeral?: true;
  /** The retention policy `whenDeleted: Delete`. */
  readonly deletesPvcs?: true;
};

export const DEFAULT_VALUES: Values = {
  size: 3,
  version: '3.6.16',
  cpu: 1,
  auth: 'none',
  hasOwnTls: false,
  restore: null,
};

export const FIRST_RESTORE = { name: 'first', path: '', time: '', history: '', survivor: '' };

export type Manifest = {
  readonly values: Values;
  readonly config: ChartConfig;
  readonly hook: Json;
  /** In the order in which Helm applies them. */
  readonly objects: readonly Json[];
};

const digestOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

export function secretOf(name: string, entries: Readonly<Record<string, string>>): Json {
  return opaqueSecret({ name, namespace: CLUSTER, labels: {} }, entries);
}

export function render(values: Values, revision: number): Manifest {
  const config = configOf(values, revision);
  const { security, templateDigest, claimDigest, rootPasswordSecret, desiredPassword, restore, setupJob } =
    config;
  const annotation = {
    security,
    templateDigest,
    claimDigest,
    rootPasswordSecret,
    desiredPassword,
    restore,
    setupJob,
    revision,
    connectionKeys: {},
    flags: {},
    tlsSecret: config.tlsSecret,
    isEphemeral: values.isEphemeral,
  };
  const labels = { [CLUSTER_LABEL]: CLUSTER };
  const job = (name: string, environment = {}): Json => ({
    kind: 'Job',
    metadata: { name, labels },
    spec: { config, environment },
  });
  const set = {
    kind: 'StatefulSet',
    metadata: { name: CLUSTER, annotations: { 'etcd.etcd.io/chart': JSON.stringify(annotation) } },
    spec: {
      replicas: values.size,
      updateStrategy: { type: 'RollingUpdate' },
      selector: { matchLabels: labels },
      template: {
        metadata: {
          labels: { ...labels, 'app.kubernetes.io/version': values.version },
          annotations: { [TLS_ANNOTATION]: tlsAnnotationOf(tlsModeOf(security)), cpu: `${values.cpu}` },
        },
      },
      volumeClaimTemplates: values.isEphemeral
        ? []
        : [{ metadata: {}, spec: { resources: { requests: { storage: '8Gi' } } } }],
      persistentVolumeClaimRetentionPolicy: { whenDeleted: values.deletesPvcs ? 'Delete' : 'Retain' },
    },
  };
  const password = typeof values.auth === 'string' ? undefined : values.auth.rootPassword;
  const secrets = password === undefined ? [] : [secretOf(`${CLUSTER}-desired-password`, { password })];
  const hook = job(`${CLUSTER}-prepare`, { QUORATE_ROOT_PASSWORD: password });
  return { values, config, hook, objects: [...secrets, set, job(setupJob)] };
}

function configOf(
  { size, version, cpu, auth, hasOwnTls, restore, isEphemeral }: Values,
  revision: number,
): ChartConfig {
  const security = hasOwnTls ? 'tls-secret' : auth === 'none' ? 'none' : 'password';
  const isPasswordProvided = auth === 'existingSecret';
  const rootPasswordSecret =
    auth === 'none' ? null : { name: isPasswordProvided ? VAULT : CLUSTER, key: ROOT_PASSWORD_KEY };
  const config = {
    name: CLUSTER,
    namespace: CLUSTER,
    clusterDomain: 'cluster.local',
    volumeSize: '8Gi',
    size,
    version,
    security,
    restore,
    revision,
    rootPasswordSecret,
    isPasswordProvided,
    desiredPassword:
      typeof auth === 'string'
        ? rootPasswordSecret
        : { name: `${CLUSTER}-desired-password`, key: 'password' },
    templateDigest: digestOf([version, cpu, security]).slice(0, 16),
    claimDigest: 'claim',
    tlsSecret: hasOwnTls ? OWN_TLS : '',
    extraSANs: [],
    skipsHealthChecks: false,
    backup: null,
    options: {},
    flags: {},
    connectionKeys: {},
    ...(isEphemeral && { isEphemeral }),
  };
  return { ...config, security, setupJob: `${CLUSTER}-setup-${digestOf(config).slice(0, 6)}` };
}
