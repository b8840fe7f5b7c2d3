/** The temporary Pod from which `kubectl etcd migrate --plan` checks a source, and the result that the Pod logs. */

import * as v from 'valibot';
import type { KubeMetadata, Pod } from '../adapters/kube/kubernetes-models.ts';
import type { PodTemplateSpec } from '../api/types/pod-template-spec.ts';
import type { PasswordReference } from '../api/types/security-spec.ts';
import { sourceReportSchema } from '../model/migration/source-report.ts';
import type { JobPod } from './backup/job-pod.ts';
import { jsonVariable, podOf } from './backup/job-pod.ts';
import type { MountedVolume } from './backup/job-volumes.ts';
import { SOURCE_PATH, TLS_PATH } from './container-paths.ts';
import { BACKUP_RESOURCES } from './container-resources.ts';
import { SECRET_FILE_MODE } from './pod-tls-volumes.ts';
import { sourceVolumeOf } from './source-credentials.ts';

export const SOURCE_CHECK_TASK = 'check-source';
export const SOURCE_CHECK_VARIABLE = 'QUORATE_SOURCE_CHECK';
/** The mount paths of the Secrets that would become `security.tls.caSecret` and `certificateSecret`. */
export const CHECK_CA_PATH = `${TLS_PATH}/ca`;
export const CHECK_CERTIFICATE_PATH = `${TLS_PATH}/peer`;
/** The Pod ends on its own if the command that created it is killed. */
const SECONDS_MAX = 300;

export const sourceCheckConfigSchema = v.object({
  endpoints: v.array(v.string()),
  hasPeerAutoTls: v.boolean(),
  caFile: v.optional(v.string(), 'ca.crt'),
});

export const sourceCheckResultSchema = v.object({
  report: sourceReportSchema,
  clusterDomain: v.string(),
  /** The quota that the source reports in its metrics. */
  quotaBytes: v.exactOptional(v.number()),
  /** The key of the CA Secret that holds the CA's private key. */
  caKey: v.exactOptional(v.string()),
  /** The keys of the CA Secret that hold the certificates of that CA and of the CAs above it. */
  caFiles: v.exactOptional(v.array(v.string())),
});

export type SourceCheckResult = v.InferOutput<typeof sourceCheckResultSchema>;

/** How to reach a source. The Secrets are in the namespace of the new cluster. */
export type SourceConnection = {
  readonly endpoints: readonly string[];
  readonly rootPasswordSecret?: PasswordReference | undefined;
  readonly caSecret?: string | undefined;
  /** The key of `caSecret` that the source's Pod mounts as its trusted CAs. Undefined for any other Secret. */
  readonly caFile?: string | undefined;
  readonly certificateSecret?: string | undefined;
  readonly clientCertificateSecret?: string | undefined;
  readonly hasPeerAutoTls: boolean;
};

export type SourceCheckRequest = {
  readonly image: string;
  readonly connection: SourceConnection;
  /** The `podTemplate` of the new cluster. */
  readonly podTemplate: PodTemplateSpec | undefined;
};

export function sourceCheckPod(
  metadata: KubeMetadata,
  { image, connection, podTemplate }: SourceCheckRequest,
): Pod {
  const {
    endpoints,
    rootPasswordSecret,
    caSecret,
    caFile,
    certificateSecret,
    clientCertificateSecret,
    hasPeerAutoTls,
  } = connection;

  const credentials = sourceVolumeOf({
    migration: { endpoints, ...(clientCertificateSecret === undefined ? {} : { clientCertificateSecret }) },
    security: { auth: rootPasswordSecret === undefined ? {} : { rootPasswordSecret } },
  });
  const whole = (
    name: string,
    secretName: string | undefined,
    mountPath: string,
  ): readonly MountedVolume[] =>
    secretName === undefined
      ? []
      : [{ volume: { name, secret: { secretName, defaultMode: SECRET_FILE_MODE } }, mountPath }];
  const mounted = [
    ...(credentials === undefined ? [] : [{ volume: credentials, mountPath: SOURCE_PATH }]),
    ...whole('ca', caSecret, CHECK_CA_PATH),
    ...whole('certificate', certificateSecret, CHECK_CERTIFICATE_PATH),
  ];

  const pod: JobPod = {
    task: SOURCE_CHECK_TASK,
    labels: metadata.labels ?? {},
    serviceAccount: undefined,
    environment: [jsonVariable(SOURCE_CHECK_VARIABLE, { endpoints, hasPeerAutoTls, caFile })],
    volumes: mounted,
    defaultResources: { ...BACKUP_RESOURCES, limits: { ...BACKUP_RESOURCES.limits, cpu: '1' } },
    configuredResources: { own: undefined, etcd: undefined },
    commonMetadata: podTemplate?.metadata,
    podTemplate,
    templates: [{ spec: { activeDeadlineSeconds: SECONDS_MAX, terminationGracePeriodSeconds: 1 } }],
    settings: { agent: { image, pullPolicy: 'IfNotPresent' } },
  };
  const template = podOf(pod, 'Never');
  return { metadata: { ...metadata, ...template.metadata, name: metadata.name }, spec: template.spec };
}
