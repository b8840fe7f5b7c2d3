import * as v from 'valibot';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';

/**
 * Kubernetes does not report this reason as a Warning. It means that a PVC has no matching volume and no StorageClass.
 */
const REASON_TREATED_AS_WARNING = 'FailedBinding';

const eventSchema = v.object({
  type: v.optional(v.string(), ''),
  reason: v.optional(v.string(), 'Warning'),
  message: v.optional(v.string(), ''),
  involvedObject: v.optional(
    v.object({ kind: v.optional(v.string(), ''), name: v.optional(v.string(), '') }),
    {},
  ),
  source: v.nullish(v.object({ component: v.nullish(v.string()) })),
  reportingComponent: v.nullish(v.string()),
  lastTimestamp: v.nullish(v.string()),
  eventTime: v.nullish(v.string()),
  series: v.nullish(v.object({ lastObservedTime: v.nullish(v.string()) })),
});

/** The relevant fields of an Event. */
type ObservedEvent = {
  readonly reason: string;
  readonly message: string;
  readonly isWarning: boolean;
  /** The controller or kubelet that reported the Event. */
  readonly by: string;
  readonly about: { readonly kind: string; readonly name: string };
  /** When the Event last occurred. */
  readonly atMs: number;
};

/** Reads an Event, or returns undefined if the object is not an Event. */
export function readEvent(item: LiveObject): ObservedEvent | undefined {
  const parsed = v.safeParse(eventSchema, item);
  if (!parsed.success) {
    return undefined;
  }
  const { type, reason, message, source, reportingComponent, involvedObject: about } = parsed.output;
  const { lastTimestamp, eventTime, series } = parsed.output;
  const at = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? item.metadata.creationTimestamp ?? '';
  const isWarning = type === 'Warning' || reason === REASON_TREATED_AS_WARNING;
  const by = source?.component || reportingComponent || '';
  return { reason, message, isWarning, by, about, atMs: Date.parse(at) };
}
