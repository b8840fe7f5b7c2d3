import type { KubeEvent } from '../../kube/kubernetes-models.ts';
import type { ResourceType } from '../../kube/resource-type.ts';

export const EVENT: ResourceType<KubeEvent> = { apiVersion: 'v1', kind: 'Event', plural: 'events' };

/** The object that an Event is about; `kubectl describe` finds its Events by these fields. */
export type EventSubject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid: string;
};

/** The human-readable content of an Event. */
export type EventDetails = {
  readonly type: 'Normal' | 'Warning';
  /** One word, such as `ScalingHeld`. */
  readonly reason: string;
  /** A sentence that says what happened and what is being done about it. */
  readonly message: string;
};

/** How often and when the Event occurred. Times are in RFC 3339 format. */
type EventCount = { readonly count: number; readonly first: string; readonly last: string };

/** The component that reports the Event, and its process. */
export type EventSource = { readonly component: string; readonly instance: string };

/** Builds a core/v1 Event in the subject's namespace, or in `default` if the subject has none. */
export function writeEvent(
  name: string,
  subject: EventSubject,
  details: EventDetails,
  { count, first, last }: EventCount,
  source: EventSource,
): KubeEvent {
  return {
    metadata: { name, namespace: eventNamespace(subject) },
    involvedObject: subject,
    type: details.type,
    reason: details.reason,
    message: details.message.slice(0, MESSAGE_CHARS_MAX),
    // `kubectl describe` shows the legacy field, and dashboards filter by the new fields.
    source: { component: source.component },
    reportingComponent: source.component,
    reportingInstance: source.instance.slice(0, INSTANCE_CHARS_MAX),
    firstTimestamp: first,
    lastTimestamp: last,
    count,
  };
}

function eventNamespace(subject: EventSubject): string {
  return subject.namespace ?? 'default';
}

/** Returns a unique Event name: the subject's name followed by `suffix`. */
export function eventName(subject: EventSubject, suffix: string): string {
  return `${subject.name.slice(0, NAME_CHARS_MAX)}.${suffix}`;
}

/** The limits of events.k8s.io/v1, through which the same Events can be read. */
const MESSAGE_CHARS_MAX = 1_024;
const INSTANCE_CHARS_MAX = 128;
/** A name can have 253 characters. The remainder is reserved for the suffix. */
const NAME_CHARS_MAX = 230;
