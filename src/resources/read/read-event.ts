import * as v from 'valibot';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';

/** Kubernetes writes it as no warning: there is neither a volume for a claim nor a class to make one. */
const ALSO_WARNS = 'FailedBinding';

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

/** What an Event says. */
type EventWord = {
  readonly reason: string;
  readonly message: string;
  readonly isWarning: boolean;
  /** The controller or kubelet that said it. */
  readonly by: string;
  readonly about: { readonly kind: string; readonly name: string };
  /** When it was last said. */
  readonly atMs: number;
};

/** Undefined for what is no Event. */
export function readEvent(item: LiveObject): EventWord | undefined {
  const parsed = v.safeParse(eventSchema, item);
  if (!parsed.success) {
    return undefined;
  }
  const { type, reason, message, source, reportingComponent, involvedObject: about } = parsed.output;
  const { lastTimestamp, eventTime, series } = parsed.output;
  const at = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? item.metadata.creationTimestamp ?? '';
  const isWarning = type === 'Warning' || reason === ALSO_WARNS;
  const by = source?.component || reportingComponent || '';
  return { reason, message, isWarning, by, about, atMs: Date.parse(at) };
}
