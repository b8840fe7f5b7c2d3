import { errorText } from '../../runtime/error-text.ts';
import { requesterFor } from './etcd3-call.ts';
import type { Etcd3Clients, SnapshotStream } from './etcd3-clients.ts';
import type { MaintenanceApi } from './member-api.ts';
import { type SnapshotApi, SnapshotInterruptedError } from './snapshot-api.ts';

/** etcd serves its status from memory, but a backup can afford to wait. */
const STATUS_DEADLINE_MS = 5_000;

/** The same limit as for a download. A lost node closes no connection, so only a limit ends the wait. */
const IDLE_MS_MAX = 60_000;

/** Implements `SnapshotApi` over gRPC. Create `clients` with `SNAPSHOT_WINDOW`. */
export function createEtcd3SnapshotApi(
  clients: Etcd3Clients,
  maintenance: Pick<MaintenanceApi, 'hashKv'>,
  idleMsMax = IDLE_MS_MAX,
): SnapshotApi {
  return {
    hashKv: (clientUrl, revision, signal) => maintenance.hashKv(clientUrl, revision, signal),
    snapshot: async (clientUrl, signal) => {
      const request = requesterFor(clients, clientUrl, signal);
      const status = await request(
        (client, options) => client.maintenance.status(options),
        STATUS_DEADLINE_MS,
      );
      if (status.kind === 'unknown') {
        return status;
      }
      try {
        const client = await clients.reach(clientUrl, signal);
        const messages = await client.openSnapshot();
        const revision = BigInt(status.value.header.revision);
        return { kind: 'answered', value: { revision, bytes: blobsOf(messages, idleMsMax, signal) } };
      } catch (error) {
        return { kind: 'unknown', why: errorText(error) };
      }
    },
  };
}

/**
 * Yields the snapshot's bytes, and always cancels the call. Otherwise the call would continue without a reader, and pin
 * the member's database pages.
 */
async function* blobsOf(
  messages: SnapshotStream,
  idleMsMax: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const cancel = (): void => messages.cancel();
  signal.addEventListener('abort', cancel, { once: true });

  // The time that a slow store takes to accept a chunk does not count.
  let isWaiting = true;
  using idle = setTimeout(() => {
    if (isWaiting) {
      messages.destroy(new Error(`it sent nothing for ${idleMsMax / 1_000} s`));
    }
  }, idleMsMax);

  try {
    signal.throwIfAborted();
    for await (const { blob } of messages as AsyncIterable<{ readonly blob: Buffer }>) {
      isWaiting = false;
      yield blob;
      isWaiting = true;
      idle.refresh();
    }
  } catch (error) {
    signal.throwIfAborted();
    throw new SnapshotInterruptedError(errorText(error));
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
  }
}
