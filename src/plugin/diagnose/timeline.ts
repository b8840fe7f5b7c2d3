/** What happened to a cluster, by everybody who noted anything, in one order. */
import type { Condition } from '../../api/types/kubernetes.ts';
import type { Happening, Observation, SeenPod } from '../inspect/observation.ts';

/** Newest last; of one member if it is named. What is said again without anything between is told once, as of the last time. */
export function timelineOf(observation: Observation, member?: string): readonly Happening[] {
  const { cluster, pods = [], happenings, backups, restores } = observation;
  const name = cluster.metadata.name;
  const all = [
    ...happenings,
    ...pods.flatMap(ofPod),
    ...(cluster.status?.conditions ?? []).map((each) => ofCondition(name, each)).filter(isTelling),
    ...[...backups, ...restores].flatMap((each) =>
      (each.status.conditions ?? []).map((condition) => ofCondition(each.name, condition)),
    ),
  ];
  const wanted = all
    .filter(({ atMs, subject }) => !Number.isNaN(atMs) && (member === undefined || subject.endsWith(member)))
    .filter(({ reason }) => !IN_ORDER.has(reason))
    .toSorted((a, b) => a.atMs - b.atMs);
  return wanted.filter((each, index) => !isRepeated(each, wanted.slice(index + 1)));
}

/**
 * What Kubernetes says of every Pod that starts. Probes fail while etcd waits, and `ends` tells how containers ended.
 */
const IN_ORDER: ReadonlySet<string> = new Set([
  ...['Scheduled', 'Pulling', 'Pulled', 'Created', 'Started', 'SuccessfulCreate', 'SuccessfulDelete'],
  ...['Provisioning', 'ProvisioningSucceeded', 'ExternalProvisioning', 'WaitForFirstConsumer'],
  ...['Unhealthy', 'BackOff', 'ProbeWarning'],
]);

/** Whether the next word about the same thing is the same. */
function isRepeated({ subject, by, reason, message }: Happening, later: readonly Happening[]): boolean {
  const next = later.find((each) => each.subject === subject && each.by === by);
  return next?.reason === reason && next.message === message;
}

function ofPod({ name, createdAtMs, nodeName, ends }: SeenPod): readonly Happening[] {
  const where = nodeName === undefined ? '' : ` for ${nodeName}`;
  return [
    {
      atMs: createdAtMs,
      by: 'Kubernetes',
      subject: name,
      reason: 'PodCreated',
      message: `The Pod was created${where}.`,
      isWarning: false,
    },
    ...ends.map(({ atMs, container, reason, exitCode }) => ({
      atMs,
      by: 'kubelet',
      subject: name,
      reason,
      message: `The container ${container} ended with exit code ${exitCode}.`,
      isWarning: true,
    })),
  ];
}

/** Types whose `True` is bad news; of all others it is good. */
const BAD_WHEN_TRUE: ReadonlySet<string> = new Set([
  'Degraded',
  'QuorumLost',
  'UpgradeBlocked',
  'DataLost',
  'Failed',
]);

/** That nothing is lost, or wanted, is no news. */
function isTelling({ reason, isWarning }: Happening): boolean {
  return isWarning || /^(Available|Ready)=/.test(reason);
}

function ofCondition(subject: string, condition: Condition): Happening {
  const { type, status, reason, message, lastTransitionTime } = condition;
  return {
    atMs: Date.parse(lastTransitionTime),
    by: 'operator',
    subject,
    reason: `${type}=${status}`,
    message: `${reason}: ${message}`,
    isWarning:
      status !== 'Unknown' && BAD_WHEN_TRUE.has(type) === (status === 'True') && type !== 'Progressing',
  };
}
