/** The annotation in which the operator records what it has applied, and what last ran on all members (ADR 0025). */

import * as v from 'valibot';
import { ETCD_CLUSTER_SCHEMA } from '../api/generated/etcd-cluster-schema.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import { pickValidFields } from '../api/validation/validate-against-crd-schema.ts';
import { canonicalJson, isSameJson } from '../model/canonical-json.ts';
import { type TlsMode, tlsModeIn, tlsModeText } from './tls-mode.ts';

export const CONFIGURATION_ANNOTATION = 'etcd.etcd.io/configuration';

const FORMAT = 1;
/** All annotations of an object may have 256 KiB together. */
const RECORD_BYTES_MAX = 128 * 1024;

/** What the objects of a cluster are built from. It differs from the EtcdCluster in the parts that must wait. */
export type Configuration = {
  readonly spec: EtcdClusterSpec;
  readonly tls: TlsMode;
};

export type ConfigurationRecord = {
  /** The configuration of the StatefulSet that has this record. */
  readonly applied: Configuration;
  /** The last configuration with which all members served. Undefined if none is known. */
  readonly served?: Configuration | undefined;
};

const configurationSchema = v.pipe(
  v.object({ spec: v.record(v.string(), v.unknown()), tls: v.string() }),
  v.transform(({ spec, tls }) => ({ ...pickValidFields(ETCD_CLUSTER_SCHEMA, 'spec', spec), tls })),
  v.check(({ fault }) => fault === undefined),
  v.transform(({ fields, tls }): Configuration => ({ spec: fields as EtcdClusterSpec, tls: tlsModeIn(tls) })),
);

const recordSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    format: v.literal(FORMAT),
    applied: configurationSchema,
    served: v.optional(v.union([v.literal('applied'), configurationSchema])),
  }),
);

/** Returns the value of the annotation, or undefined if the record is too large for an annotation. */
export function formatConfigurationRecord(record: ConfigurationRecord): string | undefined {
  const [applied, served] = [record.applied, record.served].map(
    (each) => each && { spec: each.spec, tls: tlsModeText(each.tls) },
  );
  const isSame = isSameJson(served, applied);
  const text = canonicalJson({ format: FORMAT, applied, served: isSame ? 'applied' : served });
  return Buffer.byteLength(text) > RECORD_BYTES_MAX ? undefined : text;
}

/** Parses the annotation. Returns undefined if it is missing, as after an earlier release, or has an unknown format. */
export function parseConfigurationRecord(text: string | undefined): ConfigurationRecord | undefined {
  const parsed = v.safeParse(recordSchema, text);
  if (!parsed.success) {
    return undefined;
  }
  const { applied, served } = parsed.output;
  return { applied, served: served === 'applied' ? applied : served };
}
