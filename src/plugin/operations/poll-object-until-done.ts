import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { pause } from '../../runtime/abort-signals.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { explainFailure } from '../explain-failure.ts';

/** Backups and restores update their status a few times a minute. */
const POLL_MS = 1_000;
/** An API server restarts within this time. */
const OUTAGE_MS_MAX = 60_000;

type Followed<T> = {
  readonly type: ResourceType;
  readonly name: string;
  readonly read: (object: LiveObject) => T;
  /** By default, the first response ends the polling. */
  readonly isDone?: (value: T) => boolean;
  /** Returns whether to keep polling while the object does not exist. By default, a missing object is an error. */
  readonly awaitsCreation?: () => boolean;
};

/**
 * Polls an object until `isDone` returns true.
 *
 * @throws CtlError if the object does not exist, or the API server does not respond for a minute
 */
export async function followObject<T>(
  access: Access,
  { type, name, read, isDone = () => true, awaitsCreation }: Followed<T>,
  signal: AbortSignal,
): Promise<T> {
  let respondedMs = performance.now();
  for (;;) {
    const found = await access.api.read(type, { namespace: access.namespace, name }, signal);
    signal.throwIfAborted();
    if (found.kind === 'done') {
      const value = read(found.value);
      if (isDone(value)) {
        return value;
      }
      respondedMs = performance.now();
    } else if (found.kind === 'not-found' && awaitsCreation?.() === true) {
      respondedMs = performance.now();
    } else if (found.kind !== 'unknown' || performance.now() - respondedMs > OUTAGE_MS_MAX) {
      throw await explainFailure(access, { verb: 'get', type }, found, signal);
    }
    await pause(POLL_MS, signal);
  }
}
