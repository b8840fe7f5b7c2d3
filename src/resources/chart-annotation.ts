/** The annotation with which the etcd chart describes a release on its StatefulSet. */

import * as v from 'valibot';
import type { LiveObject } from '../adapters/kube/kube-object.ts';

const CHART_ANNOTATION = 'etcd.etcd.io/chart';

/** `password` is authentication without TLS. The other values name the source of the server certificate. */
export const chartSecuritySchema = v.picklist([
  'none',
  'password',
  'tls-generated',
  'tls-secret',
  'tls-cert-manager',
]);

export const chartAnnotationSchema = v.object({
  security: chartSecuritySchema,
  /** Changes whenever the Pods must be replaced. */
  templateDigest: v.string(),
  /** Changes with the immutable template of the PVCs. */
  claimDigest: v.string(),
  /** Null if authentication is disabled. */
  rootPasswordSecret: v.nullable(v.object({ name: v.string(), key: v.string() })),
  /** The etcd flags that the values set. */
  flags: v.record(v.string(), v.string()),
});

export type ChartSecurity = v.InferOutput<typeof chartSecuritySchema>;
export type ChartAnnotation = v.InferOutput<typeof chartAnnotationSchema>;

/** Returns undefined if the StatefulSet does not belong to the etcd chart. */
export function readChartAnnotation(
  set: Pick<LiveObject, 'metadata'> | undefined,
): ChartAnnotation | undefined {
  const text = set?.metadata.annotations?.[CHART_ANNOTATION];
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), chartAnnotationSchema), text);
  return parsed.success ? parsed.output : undefined;
}
