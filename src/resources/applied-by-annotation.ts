/** The annotation in which the operator records from what it built the Pod template of a StatefulSet (ADR 0022). */

import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { formatEtcdVersion } from '../model/etcd-version.ts';
import { podTemplate } from './pod-template.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { PLAIN, tlsAnnotationOf } from './tls-mode.ts';

export const APPLIED_BY_ANNOTATION = 'etcd.etcd.io/applied-by';

const FORMAT = 1;
const DIGEST_CHARACTERS = 16;

export type AppliedBy = {
  /** A digest of the inputs of the template that do not come from the operator's release or flags. */
  readonly inputs: string;
  /** A digest of the template. */
  readonly template: string;
  /** Whether the cluster counts toward the limit of concurrent upgrades. */
  readonly hasTurn: boolean;
};

const schema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    format: v.literal(FORMAT),
    inputs: v.string(),
    template: v.string(),
    hasTurn: v.boolean(),
  }),
);

/**
 * Returns the digests for the spec of this `generation`. Every release must compute the same `inputs`. Otherwise, an
 * operator upgrade looks like an edit of every cluster.
 */
export function digestsOf(resolved: ResolvedSpec, generation: number): Omit<AppliedBy, 'hasTurn'> {
  const { version, tls, volumeBytes, isMigrating = false } = resolved;
  const inputs = [
    generation,
    formatEtcdVersion(version),
    tlsAnnotationOf(tls ?? PLAIN),
    tls?.trust.client,
    tls?.trust.peer,
    tls?.isPeerNamed,
    volumeBytes,
    isMigrating,
  ];
  return { inputs: digestOf(inputs), template: digestOf(podTemplate(resolved)) };
}

function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, DIGEST_CHARACTERS);
}

export function appliedByText({ inputs, template, hasTurn }: AppliedBy): string {
  return JSON.stringify({ format: FORMAT, inputs, template, hasTurn });
}

/** Parses the annotation. Returns undefined if it is missing, as after an earlier release, or has an unknown format. */
export function appliedByIn(text: string | undefined): AppliedBy | undefined {
  const parsed = v.safeParse(schema, text);
  return parsed.success ? parsed.output : undefined;
}
