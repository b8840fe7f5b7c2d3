/**
 * The entry in the formation ConfigMap that says what has actually run and joined. A spec does not show that, and after
 * an uninstall or a scale-down to 0, no Pod shows what the data on the volumes needs.
 */

import * as v from 'valibot';
import type { LiveObject, StatefulSet } from '../adapters/kube/kubernetes-models.ts';
import { formationOf } from '../cluster/members/cluster-formation-state.ts';
import { mayHaveVoted, membershipOf } from '../cluster/members/last-known-member-list.ts';
import { lastStatus } from '../cluster/members/member-health.ts';
import { type EtcdVersion, formatEtcdVersion, parseEtcdVersion } from '../model/etcd-version.ts';
import type { ConfigMapData } from '../model/formation-config-map.ts';
import { ordinalsOf } from '../model/member-names-and-urls.ts';
import { parseConfigMapEntry } from '../model/stored-format-versioning.ts';
import {
  type ChartAnnotation,
  type ChartSecurity,
  chartAnnotationSchema,
  chartSecuritySchema,
} from '../resources/chart-annotation.ts';
import type { ObservedCluster, ObservedPod } from '../resources/read/observed-cluster.ts';
import { ChartError, hasTls } from './config.ts';

const STATE_KEY = 'chart';

const stateSchema = v.object({
  format: v.literal(1, 'a newer release wrote it; install that version of the chart'),
  /** The smallest size that gives every voter a Pod. */
  size: v.number(),
  /** The oldest version that a voter last ran. */
  version: v.string(),
  security: chartSecuritySchema,
  ...v.pick(chartAnnotationSchema, ['ports', 'isEphemeral']).entries,
  /** Set if Kubernetes deletes the PVCs with the StatefulSet. */
  deletesClaims: v.exactOptional(v.boolean()),
});

export type RecordedState = Omit<v.InferOutput<typeof stateSchema>, 'format'>;

type Observed = ObservedCluster & { readonly recorded: RecordedState | undefined };

type Served = Observed & {
  readonly annotation: ChartAnnotation | undefined;
  readonly liveSet: LiveObject<StatefulSet> | undefined;
};

export function recordedStateEntry(state: RecordedState): ConfigMapData {
  // The schema removes all other fields.
  return { [STATE_KEY]: JSON.stringify(v.parse(stateSchema, { ...state, format: 1 })) };
}

/** @throws ChartError if the entry exists and cannot be parsed */
export function readRecordedState(data: ConfigMapData): RecordedState | undefined {
  const text = data[STATE_KEY];
  const state = text === undefined ? undefined : parseConfigMapEntry(stateSchema, text);
  if (state !== undefined && 'invalid' in state) {
    throw new ChartError(
      `the key ${STATE_KEY} of the formation ConfigMap cannot be parsed: ${state.invalid}`,
    );
  }
  return state;
}

/** Returns the state to record, or undefined while no voter serves. */
export function servedStateOf(observed: Served, security: ChartSecurity): RecordedState | undefined {
  const size = listedSizeOf(observed);
  const version = oldestVersionRun(observed);
  if (size === undefined || version === undefined) {
    return undefined;
  }
  const policy = observed.liveSet?.spec?.persistentVolumeClaimRetentionPolicy;
  return {
    ...(observed.annotation ?? observed.recorded),
    size,
    version: formatEtcdVersion(version),
    security,
    ...(policy?.whenDeleted === 'Delete' ? { deletesClaims: true } : {}),
  };
}

/** Returns `otherwise`, unless the StatefulSet enables or disables TLS. That counts only once a member serves with it. */
export function servedSecurityOf(
  { annotation, recorded, pods }: Omit<Served, 'liveSet'>,
  otherwise: ChartSecurity,
): ChartSecurity {
  if (annotation === undefined || recorded === undefined || hasTls(annotation) === hasTls(recorded)) {
    return otherwise;
  }
  const hasServed = pods.some(({ ready, tls }) => ready && (tls.peer === 'tls') === hasTls(annotation));
  return (hasServed ? annotation : recorded).security;
}

/** Returns the smallest size that gives every voter a Pod, or undefined if that is unknown. */
export function joinedSizeOf(observed: Observed): number | undefined {
  const { recorded, pods } = observed;
  const listed = membershipOf(observed).members.filter(mayHaveVoted);
  const ordinals = [...listed, ...pods.filter(({ ready }) => ready)].map(({ ordinal }) => ordinal ?? -1);
  return listedSizeOf(observed) ?? (recorded && Math.max(recorded.size, ...ordinals.map((each) => each + 1)));
}

function listedSizeOf(observed: ObservedCluster): number | undefined {
  const { members, source } = membershipOf(observed);
  return source === 'voter'
    ? Math.max(0, ...members.filter(mayHaveVoted).map(({ ordinal }) => (ordinal ?? -1) + 1))
    : undefined;
}

/** etcd converts the data only after all members have run a new minor version, so the oldest member counts. */
export function oldestVersionRun(observed: Observed): EtcdVersion | undefined {
  const { pods, recorded } = observed;
  const versions = pods.flatMap((pod) => versionRunBy(pod) ?? []);
  const isKnown = (ordinal: number): boolean =>
    pods.some((pod) => pod.ordinal === ordinal && versionRunBy(pod));
  if (recorded !== undefined && !ordinalsOf(joinedSizeOf(observed) ?? 0).every(isKnown)) {
    versions.push(...[parseEtcdVersion(recorded.version) ?? []].flat());
  }
  // If nothing else is known about existing data, the Pods' labels are the only evidence.
  if (versions.length === 0 && formationOf(observed) === 'Formed') {
    versions.push(...pods.flatMap(({ version }) => version ?? []));
  }
  return versions.toSorted((a, b) => a.minor - b.minor || a.patch - b.patch)[0];
}

function versionRunBy(pod: ObservedPod): EtcdVersion | undefined {
  const etcd = lastStatus(pod)?.etcd;
  const reported = etcd?.state === 'running' ? parseEtcdVersion(etcd.version) : undefined;
  return reported ?? (pod.ready ? pod.version : undefined);
}
