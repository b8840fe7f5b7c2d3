import type { KubeEvent } from '../../adapters/kube/kubernetes-models.ts';

/**
 * Kubernetes does not report this reason as a Warning. It means that a PVC has no matching volume and no StorageClass.
 */
const REASON_TREATED_AS_WARNING = 'FailedBinding';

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

export function readEvent(event: KubeEvent): ObservedEvent {
  const { type, reason = 'Warning', message = '', involvedObject = {}, series, metadata } = event;
  const at = series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? metadata.creationTimestamp;
  return {
    reason,
    message,
    isWarning: type === 'Warning' || reason === REASON_TREATED_AS_WARNING,
    by: event.source?.component || event.reportingComponent || '',
    about: { kind: involvedObject.kind ?? '', name: involvedObject.name ?? '' },
    atMs: Date.parse(at ?? ''),
  };
}
