/**
 * The current desired state of a release of the etcd chart. It is an annotation of the StatefulSet, which every
 * install, upgrade, rollback and sync overwrites.
 */

import * as v from 'valibot';
import type { LiveObject } from '../adapters/kube/kubernetes-models.ts';
import { PORTS } from './ports.ts';

const CHART_ANNOTATION = 'etcd.etcd.io/chart';

/** `password` is authentication without TLS. The other values name the source of the server certificate. */
export const chartSecuritySchema = v.picklist([
  'none',
  'password',
  'tls-generated',
  'tls-secret',
  'tls-cert-manager',
]);

const text = v.string();
const secretKeySchema = v.object({ name: text, key: text });
const port = v.number();
/** `service` is the port of the client Service. */
const portsSchema = v.object({ client: port, peer: port, metrics: port, service: port });

/** The fields with a default are absent in the annotation of the first chart. */
export const chartAnnotationSchema = v.object({
  security: chartSecuritySchema,
  /** Changes whenever the Pods must be replaced. */
  templateDigest: text,
  /** Changes with the immutable template of the PVCs. */
  claimDigest: text,
  /** Where users find the root password. Null if authentication is disabled. */
  rootPasswordSecret: v.nullable(secretKeySchema),
  /** The password that root should have. This is another Secret if the values contain the password. */
  desiredPassword: v.nullish(secretKeySchema, null),
  connectionKeys: v.optional(v.record(text, text), {}),
  /** The etcd flags that the values set. */
  flags: v.record(text, text),
  restore: v.nullish(
    v.object({
      name: text,
      path: text,
      time: text,
      history: text,
      survivor: text,
      notAfter: v.exactOptional(text),
    }),
    null,
  ),
  /** The name of the only setup Job that may write. */
  setupJob: v.optional(text, ''),
  /** The Helm revision that rendered these values. A rollback applies an earlier one again. */
  revision: v.optional(v.number(), 0),
  /** The key of this chart's values in its parent chart. Absent if there is no parent, and in earlier releases. */
  valuesKey: v.exactOptional(text),
  /** The Secret that `tls.existingSecret` names. Absent in earlier releases. */
  tlsSecret: v.optional(text, ''),
  /** The kind and the name in `tls.issuerRef`. Absent in earlier releases. */
  issuer: v.exactOptional(text),
  /** Set if `claimDigest` is `inherited`: the digest of the PVC template that the values describe. */
  valuesClaimDigest: v.exactOptional(text),
  /** Absent if all ports have their defaults. */
  ports: v.exactOptional(portsSchema),
  /** Set if the members keep their data in emptyDir volumes, which are deleted with the Pods. */
  isEphemeral: v.exactOptional(v.boolean()),
});

export type ChartSecurity = v.InferOutput<typeof chartSecuritySchema>;
export type ChartAnnotation = v.InferOutput<typeof chartAnnotationSchema>;

/** Returns the ports of a release, or the defaults if there is no release. */
export function portsOf(
  release: Pick<ChartAnnotation, 'ports'> | undefined,
): v.InferOutput<typeof portsSchema> {
  return release?.ports ?? { ...PORTS, service: PORTS.client };
}

export const HOLD_ANNOTATION = 'etcd.etcd.io/held-rollback';

/** The hook adds this annotation if etcd cannot follow a rollback. A partition then keeps the Pods as they are. */
export const holdSchema = v.object({
  format: v.literal(1),
  /** The setup Jobs of the revisions that etcd does not follow. */
  setupJobs: v.array(text),
  /** The revision that the Pods belong to. */
  served: chartAnnotationSchema,
  /** Their template, if the partition would select an earlier one. The API server has validated it. */
  template: v.exactOptional(v.looseObject({})),
  /** The size that the members need. */
  size: v.number(),
  /** The generation of the StatefulSet before Helm has applied the rollback. */
  generation: v.number(),
  message: text,
});

export type RollbackHold = v.InferOutput<typeof holdSchema>;

type Annotated = Pick<LiveObject, 'metadata'> | undefined;

function parseAnnotation<T>(schema: v.GenericSchema<unknown, T>, set: Annotated, key: string): T | undefined {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), set?.metadata.annotations?.[key]);
  return parsed.success ? parsed.output : undefined;
}

/** `isInEffect` is false before Helm has applied the rollback, and after it has applied another revision. */
export function readRollbackHold(
  set: Annotated,
): (RollbackHold & { readonly isInEffect: boolean }) | undefined {
  const hold = parseAnnotation(holdSchema, set, HOLD_ANNOTATION);
  const { setupJob = '' } = parseAnnotation(chartAnnotationSchema, set, CHART_ANNOTATION) ?? {};
  return hold && { ...hold, isInEffect: hold.setupJobs.includes(setupJob) };
}

/** Returns the security that a held rollback has requested. */
export function readHeldSecurity(set: Annotated): ChartSecurity | undefined {
  const applied = parseAnnotation(chartAnnotationSchema, set, CHART_ANNOTATION);
  return readRollbackHold(set)?.isInEffect ? applied?.security : undefined;
}

/**
 * Returns undefined if the StatefulSet does not belong to the etcd chart. While a rollback is held, the fields that
 * describe the Pods are those of the revision that still runs.
 */
export function readChartAnnotation(set: Annotated): ChartAnnotation | undefined {
  const applied = parseAnnotation(chartAnnotationSchema, set, CHART_ANNOTATION);
  const hold = readRollbackHold(set);
  if (applied === undefined || !hold?.isInEffect) {
    return applied;
  }
  const { valuesClaimDigest: _, ...served } = hold.served;
  const { setupJob, revision, restore, claimDigest, valuesClaimDigest } = applied;
  return {
    ...served,
    setupJob,
    revision,
    restore,
    claimDigest,
    ...(valuesClaimDigest && { valuesClaimDigest }),
  };
}

/** On a failed Job whose Pod, and therefore whose log, was deleted: the error of its task. */
export const JOB_FAILURE_ANNOTATION = 'etcd.etcd.io/failure';
