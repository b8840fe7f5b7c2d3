import * as v from 'valibot';

/** A Kubernetes Event from any source. */
export type EventView = {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  /** Such as `Pod/demo-0`. */
  readonly about: string;
  readonly source: string;
  readonly count: number;
  /** The time of the last occurrence, in RFC 3339 format. */
  readonly at: string;
};

const optionalText = v.optional(v.nullable(v.string()), '');
const eventSchema = v.object({
  metadata: v.object({ creationTimestamp: optionalText }),
  involvedObject: v.object({ kind: optionalText, name: optionalText }),
  type: optionalText,
  reason: optionalText,
  message: optionalText,
  count: v.optional(v.nullable(v.number()), 1),
  firstTimestamp: optionalText,
  lastTimestamp: optionalText,
  eventTime: optionalText,
  reportingComponent: optionalText,
  source: v.optional(v.object({ component: optionalText }), {}),
});

/** @throws ValiError if the object is not an Event */
export function eventView(object: unknown): EventView {
  const event = v.parse(eventSchema, object);
  const { involvedObject, metadata } = event;
  return {
    type: event.type ?? '',
    reason: event.reason ?? '',
    message: event.message ?? '',
    about: `${involvedObject.kind}/${involvedObject.name}`,
    source: event.reportingComponent || event.source.component || '',
    count: event.count ?? 1,
    at: event.lastTimestamp || event.eventTime || event.firstTimestamp || metadata.creationTimestamp || '',
  };
}

/** Formats Events one per line, ordered by their last occurrence. */
export function eventLines(events: readonly EventView[]): string {
  return events
    .toSorted((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0))
    .map(
      ({ at, type, reason, about, count, message }) =>
        `${at} ${type.padEnd(7)} ${about} ${reason}${count > 1 ? ` (${count} times)` : ''}: ${message}\n`,
    )
    .join('');
}
