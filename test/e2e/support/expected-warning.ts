/** Decides which Warning Events fail an end-to-end test. */
import type { EventView } from './event-view.ts';

/** Matches Warning Events. An omitted field matches any value. */
export type WarningPattern = {
  /** Such as `EtcdCluster/demo`, or the kind alone. */
  readonly about?: string;
  readonly reason: string;
  readonly message?: RegExp;
};

/** Reasons of Kubernetes Warnings that point to a defect in an object that quorate wrote, or in a container. */
const FAULT_REASONS = [
  // A controller cannot use one of our objects.
  'FailedCreate',
  'FailedValidation',
  'OwnerRefInvalidNamespace',
  'InvalidSchedule',
  'UnparseableSchedule',
  'UnknownTimeZone',
  'UnsupportedSchedule',
  'CalculateExpectedPodCountFailed',
  'UnmanagedPods',
  // A Pod refers to something that is missing or invalid.
  'Failed',
  'FailedMount',
  'InspectFailed',
  'ErrImageNeverPull',
  'FailedToRetrieveImagePullSecret',
  'InvalidEnvironmentVariableNames',
  // A container, a hook or a Job failed, or a Pod exceeded its limits.
  'BackOff',
  'FailedPostStartHook',
  'FailedPreStopHook',
  'Evicted',
  'BackoffLimitExceeded',
  'DeadlineExceeded',
  'PodFailurePolicy',
];

const CACHE_LATE = /failed to sync (configmap|secret) cache: timed out/;

/** Warnings with one of those reasons that are caused by a race inside Kubernetes, which retries. */
const KUBERNETES_RACES: readonly WarningPattern[] = [
  // A busy kubelet reads a Secret or ConfigMap at its second attempt, for a mount or for a variable.
  { about: 'Pod', reason: 'FailedMount', message: CACHE_LATE },
  { about: 'Pod', reason: 'Failed', message: CACHE_LATE },
  // The node authorizer has not seen the new Pod yet.
  { about: 'Pod', reason: 'FailedMount', message: /no relationship found between node/ },
  // The kubelet has not seen that the PVC is bound yet.
  { about: 'Pod', reason: 'FailedMount', message: /error processing PVC .*: PVC is not bound/ },
  // A Pod and its PVC were deleted together. The new Pod is created after the old PVC is gone.
  { about: 'StatefulSet', reason: 'FailedCreate', message: /^create Pod .* is being deleted$/ },
  // The StatefulSet controller has not seen the new PVC in its cache yet.
  { about: 'StatefulSet', reason: 'FailedCreate', message: /failed to create PVC .* already exists$/ },
];

export type SortedWarnings = {
  /** Warnings from quorate, and Kubernetes Warnings that show a fault in quorate. */
  readonly failing: readonly EventView[];
  /** Other Kubernetes Warnings, such as failed probes on a busy machine. Tests print these. */
  readonly other: readonly EventView[];
};

/** Sorts the Warnings among `events` that none of the `expected` patterns matches. */
export function sortWarnings(
  events: readonly EventView[],
  expected: readonly WarningPattern[],
): SortedWarnings {
  const unexpected = unexpectedWarnings(events, expected);
  const failing = unexpected.filter((event) => isFromQuorate(event) || showsFault(event));
  return { failing, other: unexpected.filter((event) => !failing.includes(event)) };
}

/** Returns the Warnings among `events` that none of `patterns` matches. */
export function unexpectedWarnings(
  events: readonly EventView[],
  patterns: readonly WarningPattern[],
): readonly EventView[] {
  return events.filter(
    (event) => event.type !== 'Normal' && !patterns.some((pattern) => isOf(event, pattern)),
  );
}

function isFromQuorate({ source, about }: EventView): boolean {
  return source.startsWith('quorate') || /^Etcd(Cluster|Backup|Restore)\//.test(about);
}

function showsFault(event: EventView): boolean {
  return FAULT_REASONS.includes(event.reason) && !KUBERNETES_RACES.some((race) => isOf(event, race));
}

function isOf({ about, reason, message }: EventView, pattern: WarningPattern): boolean {
  return (
    reason === pattern.reason &&
    (pattern.about === undefined || about === pattern.about || about.startsWith(`${pattern.about}/`)) &&
    (pattern.message === undefined || pattern.message.test(message))
  );
}
