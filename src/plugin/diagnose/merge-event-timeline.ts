/** Merges Events, agent decisions, container terminations and conditions into one timeline. */

import type { Condition } from '../../api/types/kubernetes.ts';
import type { InspectedPod, Observation, TimelineEntry } from '../inspect/observed-cluster-state.ts';
import { isDisabledBySpec, isInTransition, isSetupInProgress } from './recognize-operations-in-progress.ts';

/** An entry with the number of times that it occurred. `atMs` is the time of the last occurrence. */
export type CountedEntry = TimelineEntry & { readonly count: number };

/** Returns the timeline of the cluster or of one member, oldest first, with repeated entries collapsed. */
export function timelineOf(observation: Observation, member?: string): readonly CountedEntry[] {
  const { pods = [], recentEvents: events } = observation;
  const entries = [
    ...events,
    ...pods.flatMap(podEntries),
    ...clusterConditionEntries(observation),
    ...jobConditionEntries(observation),
    ...releaseJobEntries(observation),
  ]
    .filter(({ atMs, subject }) => !Number.isNaN(atMs) && (member === undefined || subject.endsWith(member)))
    .filter(({ reason }) => !ROUTINE_REASONS.has(reason))
    .toSorted((a, b) => a.atMs - b.atMs);
  return collapseRepeats(entries);
}

/**
 * Events that Kubernetes records for every Pod that starts. Probes fail while etcd waits at the gate, and container
 * terminations are taken from the Pod's status.
 */
const ROUTINE_REASONS: ReadonlySet<string> = new Set([
  'Scheduled',
  'Pulling',
  'Pulled',
  'Created',
  'Started',
  'SuccessfulCreate',
  'SuccessfulDelete',
  'Provisioning',
  'ProvisioningSucceeded',
  'ExternalProvisioning',
  'WaitForFirstConsumer',
  'Unhealthy',
  'BackOff',
  'ProbeWarning',
]);

function collapseRepeats(entries: readonly TimelineEntry[]): readonly CountedEntry[] {
  const latest = new Map<string, CountedEntry>();
  for (const entry of entries) {
    const key = JSON.stringify([entry.subject, entry.by, entry.reason, entry.message]);
    const count = (latest.get(key)?.count ?? 0) + 1;
    // Deleting the key first moves the entry to the end of the map.
    latest.delete(key);
    latest.set(key, { ...entry, count });
  }
  return [...latest.values()];
}

/**
 * Merges equal entries of different objects into the latest, whose subject then lists all of the objects. An entry moves
 * past later entries of its own object only within a series of warnings, so that the order of states stays correct.
 */
export function mergeSubjects(timeline: readonly CountedEntry[]): readonly CountedEntry[] {
  const rows: CountedEntry[] = [];
  for (const entry of timeline) {
    const index = rows.findLastIndex(
      ({ by, reason, message }) => by === entry.by && reason === entry.reason && message === entry.message,
    );
    const earlier = rows[index];
    if (earlier === undefined || !canMovePast(earlier, rows.slice(index + 1))) {
      rows.push(entry);
      continue;
    }
    rows.splice(index, 1);
    const subject = [...subjectsOf(earlier), entry.subject].toSorted().join(',');
    rows.push({ ...entry, subject, count: earlier.count + entry.count });
  }
  return rows;
}

function canMovePast(entry: CountedEntry, later: readonly CountedEntry[]): boolean {
  return later
    .filter((each) => subjectsOf(each).some((subject) => subjectsOf(entry).includes(subject)))
    .every(({ isWarning }) => isWarning && entry.isWarning);
}

function subjectsOf({ subject }: CountedEntry): readonly string[] {
  return subject.split(',');
}

function podEntries({ name, createdAtMs, nodeName, ends }: InspectedPod): readonly TimelineEntry[] {
  return [
    {
      atMs: createdAtMs,
      by: 'Kubernetes',
      subject: name,
      reason: 'PodCreated',
      message: nodeName === undefined ? 'The Pod was created.' : `The Pod was created on node ${nodeName}.`,
      isWarning: false,
    },
    ...ends.map(({ atMs, container, reason, exitCode }) => ({
      atMs,
      by: 'kubelet',
      subject: name,
      reason,
      message: `Container ${container} exited with code ${exitCode}.`,
      isWarning: true,
    })),
  ];
}

/** Condition types for which `True` indicates a problem. For all other types, `False` does. */
const BAD_WHEN_TRUE: ReadonlySet<string> = new Set([
  'Degraded',
  'QuorumLost',
  'UpgradeBlocked',
  'DataLost',
  'PredecessorFound',
  'Superseded',
  'CompactionNeeded',
  'QuorumConcentrated',
  'Failed',
]);

/** Returns the conditions that indicate a problem, and always `Available` and `Ready`. */
function clusterConditionEntries({ cluster }: Observation): readonly TimelineEntry[] {
  return (cluster.status?.conditions ?? []).flatMap((condition) => {
    const { type, reason } = condition;
    const isAvailability = type === 'Available' || type === 'Ready';
    const isExpected = isAvailability
      ? isInTransition(cluster)
      : type === 'Progressing' || isDisabledBySpec(reason) || isSetupInProgress(reason);
    const entry = conditionEntry(cluster.metadata.name, condition, isExpected);
    return isAvailability || entry.isWarning ? entry : [];
  });
}

/** A backup or restore is not `Ready` while it runs, which is no reason for a warning. */
function jobConditionEntries({ backups, restores }: Observation): readonly TimelineEntry[] {
  return [
    ...backups.flatMap(({ name, status: { conditions = [] } }) =>
      conditions.map((each) => conditionEntry(name, each, each.reason === 'Running')),
    ),
    ...restores.flatMap(({ name, status: { phase, conditions = [] } }) =>
      conditions.map((each) => conditionEntry(name, each, phase !== 'Pending' && phase !== 'Failed')),
    ),
  ];
}

/** A running backup of a release is no problem, so only the timeline shows its progress. */
function releaseJobEntries({ release, atMs }: Observation): readonly TimelineEntry[] {
  return (release?.jobs ?? [])
    .filter(({ state }) => state === 'backing-up')
    .map(({ name, detail }) => ({
      atMs,
      by: 'Job',
      subject: name,
      reason: 'Running',
      message: detail,
      isWarning: false,
    }));
}

function conditionEntry(subject: string, condition: Condition, isExpected: boolean): TimelineEntry {
  const { type, status, reason, message, lastTransitionTime } = condition;
  return {
    atMs: Date.parse(lastTransitionTime),
    by: 'operator',
    subject,
    reason: `${type}=${status}`,
    message: `${reason}: ${message}`,
    isWarning: !isExpected && status !== 'Unknown' && BAD_WHEN_TRUE.has(type) === (status === 'True'),
  };
}
