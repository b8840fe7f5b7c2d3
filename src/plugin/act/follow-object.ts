import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { ObjectName } from '../../adapters/kube/object-api.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { pause } from '../../runtime/abort.ts';
import type { Access } from '../access.ts';
import { explainFailure } from '../explain-failure.ts';

/** Backups and restores report a few times a minute. */
const LOOK_AGAIN_MS = 1_000;
/** An API server that restarts is back sooner. */
const SILENCE_MS_MAX = 60_000;

/** Reads an object again and again until `isOver`. @throws CtlError where it is gone, or nobody answers for a minute */
export async function followObject<T>(
  access: Access,
  type: ResourceType,
  name: ObjectName,
  read: (object: LiveObject) => T,
  isOver: (value: T) => boolean,
  signal: AbortSignal,
): Promise<T> {
  let heardMs = performance.now();
  for (;;) {
    const found = await access.api.read(type, name, signal);
    signal.throwIfAborted();
    if (found.kind === 'done') {
      const value = read(found.value);
      if (isOver(value)) {
        return value;
      }
      heardMs = performance.now();
    } else if (found.kind !== 'unknown' || performance.now() - heardMs > SILENCE_MS_MAX) {
      throw await explainFailure(access, { verb: 'get', type }, found, signal);
    }
    await pause(LOOK_AGAIN_MS, signal);
  }
}
