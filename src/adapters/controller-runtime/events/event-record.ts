import type { KubeObject } from '../../kube/kube-object.ts';
import type { ResourceType } from '../../kube/resource-type.ts';

export const EVENT: ResourceType = { apiVersion: 'v1', kind: 'Event', plural: 'events' };

/** The object that an Event is about; `kubectl describe` finds its Events by these fields. */
export type EventSubject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid: string;
};

/** What happened, in words for people. */
export type EventNote = {
  readonly type: 'Normal' | 'Warning';
  /** One word, such as `ScalingHeld`. */
  readonly reason: string;
  /** A sentence: what was seen and what is done about it. */
  readonly message: string;
};

/** How often it happened, and when; times in RFC 3339. */
type EventCount = { readonly count: number; readonly first: string; readonly last: string };

/** The program that reports the Event, and which process of it. */
export type EventSource = { readonly component: string; readonly instance: string };

/** The core/v1 Event. It is in the subject's namespace, or in `default` if the subject has none. */
export function writeEvent(
  name: string,
  subject: EventSubject,
  note: EventNote,
  { count, first, last }: EventCount,
  source: EventSource,
): KubeObject {
  return {
    metadata: { name, namespace: eventNamespace(subject) },
    involvedObject: subject,
    type: note.type,
    reason: note.reason,
    message: note.message.slice(0, MESSAGE_CHARS_MAX),
    // `kubectl describe` shows the old field, and dashboards select by the new ones.
    source: { component: source.component },
    reportingComponent: source.component,
    reportingInstance: source.instance.slice(0, INSTANCE_CHARS_MAX),
    firstTimestamp: first,
    lastTimestamp: last,
    count,
  };
}

/** The namespace of this subject's Events. */
function eventNamespace(subject: EventSubject): string {
  return subject.namespace ?? 'default';
}

/** A unique name: the subject's, followed by `suffix`. */
export function eventName(subject: EventSubject, suffix: string): string {
  return `${subject.name.slice(0, NAME_CHARS_MAX)}.${suffix}`;
}

/** Limits of events.k8s.io/v1, through which the same Events can be read. */
const MESSAGE_CHARS_MAX = 1_024;
const INSTANCE_CHARS_MAX = 128;
/** A name has up to 253 characters; the rest is for the suffix. */
const NAME_CHARS_MAX = 230;
