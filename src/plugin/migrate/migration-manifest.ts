/** Builds the EtcdCluster that fits a source. Pure. */

import type { PersistentVolumeClaim } from '../../adapters/kube/kubernetes-models.ts';
import { ETCD_BACKUP, ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import type { EtcdBackup } from '../../api/types/etcd-backup.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { EtcdOptionsSpec } from '../../api/types/etcd-options-spec.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import type { AuthSpec, SecuritySpec, TlsSpec } from '../../api/types/security-spec.ts';
import { volumeSizeOf } from '../../api/validation/storage-rules.ts';
import { QUOTA_BYTES_DEFAULT, quotaFitting } from '../../model/disk-space-budget.ts';
import { OPTION_ROWS } from '../../model/etcd-options.ts';
import { DEFAULT_ETCD_VERSION, TESTED_ETCD_VERSIONS } from '../../model/etcd-version.ts';
import { serviceHostOf } from '../../model/member-names-and-urls.ts';
import { minorsOf } from '../../model/migration/check-source.ts';
import { joiningMinorOf } from '../../model/migration/migration-record.ts';
import type { SurveyedSource } from '../../model/migration/source-report.ts';
import { CLAIM } from '../../resources/kubernetes-resource-kinds.ts';
import type { SourceCheckResult, SourceConnection } from '../../resources/source-check-pod.ts';
import type { SourceTokens } from './take-over-secrets.ts';

export type ManifestInput = {
  readonly name: string;
  readonly namespace: string;
  readonly connection: SourceConnection;
  readonly probed: SourceCheckResult;
  readonly flagOf: (name: string) => string | undefined;
  readonly tokens: SourceTokens;
  /** The PVC template of the source's StatefulSet. */
  readonly volume: { readonly bytes: number; readonly storageClassName: string | undefined };
  /** The Services that select the Pods of the source. */
  readonly services: readonly string[];
  readonly backupName: string | undefined;
  readonly podTemplate?: PodTemplateSpec | undefined;
  /** Whether the namespace denies the traffic of new Pods by default. */
  readonly needsPolicy?: boolean;
};

const GIB = 2 ** 30;
/** Flags that change which requests succeed. Other flags keep the defaults of quorate. */
const CARRIED_FLAGS = ['max-request-bytes', 'max-txn-ops'];

export function clusterSpecFor(input: ManifestInput, source: SurveyedSource): EtcdClusterSpec {
  const { connection, volume, flagOf, probed, backupName } = input;
  const minor = joiningMinorOf(minorsOf(source)[0] ?? 0);

  const quotaBytes = probed.quotaBytes || Number(flagOf('quota-backend-bytes')) || QUOTA_BYTES_DEFAULT;
  let gibibytes = Math.max(1, Math.ceil(volume.bytes / GIB));
  while (quotaFitting(gibibytes * GIB) < quotaBytes) {
    gibibytes++;
  }

  const security = { ...securityFor(input, source), ...(input.needsPolicy && { networkPolicy: true }) };
  const { endpoints, clientCertificateSecret, hasPeerAutoTls } = connection;
  const memory = `${Math.ceil(quotaBytes / GIB) + 1}Gi`;

  return {
    size: 3,
    version: `v${TESTED_ETCD_VERSIONS.find((version) => version.startsWith(`3.${minor}.`)) ?? DEFAULT_ETCD_VERSION}`,
    storage: {
      size: `${gibibytes}Gi`,
      ...(volume.storageClassName === undefined ? {} : { storageClassName: volume.storageClassName }),
    },
    resources: { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory } },
    ...(input.podTemplate && { podTemplate: input.podTemplate }),
    etcd: {
      quotaBackendBytes: quotaBytes % GIB === 0 ? `${quotaBytes / GIB}Gi` : quotaBytes,
      ...optionsFrom(flagOf),
    },
    ...(Object.keys(security).length === 0 ? {} : { security }),
    migration: {
      endpoints,
      backupName: backupName ?? `${input.name}-nightly`,
      ...(clientCertificateSecret === undefined ? {} : { clientCertificateSecret }),
      ...(hasPeerAutoTls ? { peerAutoTLS: true } : {}),
    },
  };
}

function optionsFrom(flagOf: ManifestInput['flagOf']): EtcdOptionsSpec {
  const retention = flagOf('auto-compaction-retention');
  const numbers = OPTION_ROWS.flatMap(({ field, flag = '', isCarried }) =>
    isCarried && Number(flagOf(flag)) > 0 ? [[field, Number(flagOf(flag))] as const] : [],
  );
  const extraArgs = Object.fromEntries(
    CARRIED_FLAGS.flatMap((name) => (flagOf(name) === undefined ? [] : [[name, flagOf(name) ?? '']])),
  );
  return {
    ...Object.fromEntries(numbers),
    ...(retention === undefined || retention === '0'
      ? {}
      : {
          autoCompactionMode: flagOf('auto-compaction-mode') === 'revision' ? 'revision' : 'periodic',
          autoCompactionRetention: retention,
        }),
    ...(Object.keys(extraArgs).length === 0 ? {} : { extraArgs }),
  };
}

function securityFor(input: ManifestInput, source: SurveyedSource): SecuritySpec {
  const { name, connection, tokens } = input;
  const { caSecret, caFile, certificateSecret, rootPasswordSecret, endpoints } = connection;
  const hasClientTls = endpoints.some((url) => url.startsWith('https:'));
  const hasPeerTls =
    caSecret !== undefined &&
    source.members.some(({ peerUrl }) => peerUrl.startsWith('https:')) &&
    !connection.hasPeerAutoTls;

  const caCopy = `${name}-source-ca`;
  const issued = {
    ...(caSecret === undefined ? {} : { caSecret: caCopy }),
    ...(hasClientTls ? { extraSANs: oldNamesOf(input) } : {}),
  };
  const tls: TlsSpec = {
    // A Secret that the source mounts is deleted with the source.
    ...(certificateSecret === undefined || caSecret === undefined
      ? issued
      : { certificateSecret, caSecret: caFile === undefined ? caSecret : caCopy }),
    ...(hasClientTls ? {} : { clientTLSEnabled: false }),
    ...(hasPeerTls ? {} : { peerTLSEnabled: false }),
  };

  const auth: AuthSpec = {
    enabled: true,
    unmanaged: 'Keep',
    ...(hasClientTls ? {} : { allowPlainText: true }),
    ...(rootPasswordSecret === undefined
      ? { keepRootPassword: true }
      : { rootPasswordSecret: { name: `${name}-source-root` } }),
    ...jwtFor(name, tokens),
  };

  return { ...(hasClientTls || hasPeerTls ? { tls } : {}), ...(source.isAuthEnabled ? { auth } : {}) };
}

function jwtFor(name: string, { jwt }: SourceTokens): Pick<AuthSpec, 'jwt'> {
  if (jwt === undefined) {
    return {};
  }
  const { key: _, ...settings } = jwt;
  return { jwt: { signingKeySecret: { name: `${name}-source-jwt` }, ...settings } };
}

/** Returns the names under which clients may know the source, so that they can keep using those names. */
function oldNamesOf({ services, namespace, probed }: ManifestInput): readonly string[] {
  return services.flatMap((service) => {
    const full = [`${service}.${namespace}.svc`, serviceHostOf(service, namespace, probed.clusterDomain)];
    return [service, `${service}.${namespace}`, ...full, ...full.map((host) => `*.${host}`)];
  });
}

/** Returns the objects to apply: the cluster, and a backup schedule on a new PVC unless the user has named a store. */
export function migrationManifest(
  { name, namespace, backupName }: ManifestInput,
  spec: EtcdClusterSpec,
): object {
  const { apiVersion } = ETCD_CLUSTER;
  const claimName = `${name}-backups`;
  const store: readonly [PersistentVolumeClaim, EtcdBackup] = [
    {
      apiVersion: 'v1',
      kind: CLAIM.kind,
      metadata: { name: claimName, namespace },
      spec: {
        accessModes: ['ReadWriteOnce'],
        resources: { requests: { storage: String(volumeSizeOf(spec.storage)) } },
      },
    },
    {
      apiVersion,
      kind: ETCD_BACKUP.kind,
      metadata: { name: `${name}-nightly`, namespace },
      spec: {
        clusterName: name,
        schedule: '0 2 * * *',
        storageType: 'Local',
        local: { claimName },
        compression: true,
        retentionPolicy: { maxBackups: 2 },
      },
    },
  ];

  return {
    apiVersion: 'v1',
    kind: 'List',
    items: [
      ...(backupName === undefined ? store : []),
      { apiVersion, kind: ETCD_CLUSTER.kind, metadata: { name, namespace }, spec },
    ],
  };
}
