/** The settings that the etcd chart passes to its Jobs. Secrets are not included. */

import * as v from 'valibot';
import type { AppliedMetadata } from '../resources/applied-object-types.ts';
import { storeSchema } from '../resources/backup/store-config.ts';
import type { ChartSecurity } from '../resources/chart-annotation.ts';
import { chartAnnotationSchema } from '../resources/chart-annotation.ts';
import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../resources/claim-template.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import { commonMetadataSchema, withCommonMetadata } from '../resources/object-metadata.ts';
import type { ObjectNames } from '../resources/object-names.ts';
import { memberHostOf, objectNamesOf } from '../resources/object-names.ts';
import type { TlsMode } from '../resources/tls-mode.ts';
import { PLAIN } from '../resources/tls-mode.ts';

export const CHART_CONFIG_VARIABLE = 'QUORATE_CHART';
export const POD_NAME_VARIABLE = 'QUORATE_POD_NAME';

/** The `claimDigest` of a release that keeps the immutable fields of a StatefulSet of the Bitnami chart. */
export const INHERITED_FIELDS = 'inherited';

const text = v.string();
const count = v.pipe(v.number(), v.integer(), v.minValue(1));

const backupSchema = v.object({
  store: storeSchema,
  credentialsSecret: text,
  credentialsKeys: v.exactOptional(v.record(text, text)),
  caSecret: text,
  encryptionKeySecret: text,
  compression: v.boolean(),
  maxBackups: v.exactOptional(count),
  maxAge: v.exactOptional(text),
});

const configSchema = v.object({
  ...chartAnnotationSchema.entries,
  name: text,
  namespace: text,
  clusterDomain: text,
  size: v.number(),
  version: text,
  /** The value of `QUORATE_ETCD_OPTIONS`. */
  options: v.unknown(),
  volumeSize: text,
  /** Whether `rootPasswordSecret` belongs to the user. */
  isPasswordProvided: v.boolean(),
  /** The key that signs JWTs. `isProvided` says whether its Secret belongs to the user. */
  signingKey: v.exactOptional(v.object({ name: text, key: text, signMethod: text, isProvided: v.boolean() })),
  /** Set if the values select simple tokens, or set the etcd flag `auth-token`. */
  declinesJwt: v.exactOptional(v.boolean()),
  extraSANs: v.array(text),
  commonMetadata: v.exactOptional(commonMetadataSchema),
  skipsHealthChecks: v.boolean(),
  backup: v.nullable(backupSchema),
  /** What the release's NetworkPolicy allows. Set only in the hook, and only if there is such a policy. */
  networkPolicy: v.exactOptional(v.object({ allowExternal: v.boolean(), allowExternalEgress: v.boolean() })),
  /** Set only in the hook, if the values leave the resources of etcd to the chart. */
  hasDefaultResources: v.exactOptional(v.boolean()),
  /** The template of the members' Pods. Set only in the hook and the setup Job. */
  podTemplate: v.exactOptional(v.looseObject({})),
  /** The immutable fields of the StatefulSet. Set only in the hook. */
  immutableFields: v.exactOptional(
    v.looseObject({ selector: v.looseObject({ matchLabels: v.record(text, text) }) }),
  ),
});

export type ChartConfig = v.InferOutput<typeof configSchema>;

/** A Job cannot continue, and a retry would not help. */
export class ChartError extends Error {
  readonly code: 'CHART_CHANGE_REFUSED' | 'CHART_RESTORE_FAILED';

  constructor(message: string, code: ChartError['code'] = 'CHART_CHANGE_REFUSED') {
    super(message);
    this.code = code;
  }
}

/** @throws ChartError that names the first invalid field */
export function parseChartConfig(json: string | undefined): ChartConfig {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), configSchema), json);
  if (!parsed.success) {
    const [issue] = parsed.issues;
    throw new ChartError(
      `the value ${v.getDotPath(issue) ?? CHART_CONFIG_VARIABLE} is invalid: ${issue.message}`,
    );
  }
  return parsed.output;
}

/** The Services have the same names as those of the Bitnami chart, so that clients keep their addresses. */
export function chartNamesOf(name: string): ObjectNames {
  return { ...objectNamesOf(name), peerService: `${name}-headless`, clientService: name };
}

export function hasTls({ security }: Pick<ChartConfig, 'security'>): boolean {
  return security.startsWith('tls-');
}

export function tlsModeOf(security: ChartSecurity): TlsMode {
  if (hasTls({ security })) {
    return { client: 'tls', peer: 'tls' };
  }
  return security === 'none' ? PLAIN : { client: 'optional', peer: 'plain' };
}

export function memberHostIn({ name, namespace, clusterDomain }: ChartConfig, pod: string): string {
  return memberHostOf(chartNamesOf(name), pod, namespace, clusterDomain);
}

/** Returns the metadata of an object that a Job creates. Like the PVCs, such an object outlives the release. */
export function keptMetadataOf(
  { name: cluster, namespace, commonMetadata }: ChartConfig,
  name: string,
): AppliedMetadata {
  const annotations = { 'helm.sh/resource-policy': 'keep', ...ARGO_CD_NO_PRUNE_ANNOTATIONS };
  return withCommonMetadata(
    { name, namespace, labels: { [CLUSTER_LABEL]: cluster }, annotations },
    commonMetadata,
  );
}
