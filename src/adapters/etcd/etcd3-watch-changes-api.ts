import type { IKeyValue, IWatchResponse } from 'etcd3';
import { type MemberCall, requesterFor } from './etcd3-call.ts';
import type { Etcd3Clients } from './etcd3-clients.ts';
import {
  type ChangesApi,
  CompactedError,
  type WatchedChange,
  type WatchedEvent,
} from './watch-changes-api.ts';

/** The range that covers all keys in an etcd watch. */
const ALL_KEYS = { key: Buffer.of(0), range_end: Buffer.of(0) };

const DEADLINE_MS = 10_000;

export function createEtcd3ChangesApi(clients: Etcd3Clients): ChangesApi {
  const call = async <T>(
    clientUrl: string,
    request: MemberCall<T>,
    failure: string,
    signal: AbortSignal,
  ): Promise<T> => {
    const result = await requesterFor(clients, clientUrl, signal)(request, DEADLINE_MS);
    if (result.kind === 'unknown') {
      throw new Error(`${failure}: ${result.why}`);
    }
    return result.value;
  };
  return {
    changes: (clientUrl, first, signal) => watchFrom(clients, clientUrl, first, signal),
    revisionOf: async (url, signal) => {
      const request = { key: ALL_KEYS.key, count_only: true };
      const failure = `${url} is not responding or has no quorum`;
      const { header } = await call(
        url,
        (client, options) => client.kv.range(request, options),
        failure,
        signal,
      );
      return BigInt(header.revision);
    },
    ttlOf: async (url, lease, signal) => {
      const failure = `failed to read the TTL of a lease from ${url}`;
      const { grantedTTL } = await call(
        url,
        (client, options) => client.leaseTimeToLive(lease, options),
        failure,
        signal,
      );
      // etcd returns 0 for a lease that no longer exists.
      return BigInt(grantedTTL) > 0n ? BigInt(grantedTTL) : undefined;
    },
    leasesOf: async (url, signal) => {
      const failure = `failed to list the leases of ${url}`;
      const { leases } = await call(url, (client, options) => client.listLeases(options), failure, signal);
      return leases.map(({ ID }) => BigInt(ID));
    },
  };
}

async function* watchFrom(
  clients: Etcd3Clients,
  clientUrl: string,
  first: bigint,
  signal: AbortSignal,
): AsyncGenerator<WatchedChange, void, undefined> {
  const client = await clients.reach(clientUrl, signal);
  const stream = await client.openWatch({
    create_request: { ...ALL_KEYS, start_revision: first.toString(), fragment: true },
  });
  const cancel = (): void => stream.cancel();
  signal.addEventListener('abort', cancel, { once: true });
  try {
    signal.throwIfAborted();
    yield* groupByRevision(stream);
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
  }
}

/**
 * Groups watch events into complete revisions. etcd splits responses only between revisions, unless it marks the
 * response as a fragment (3.5 to 3.7).
 */
async function* groupByRevision(
  responses: AsyncIterable<IWatchResponse>,
): AsyncGenerator<WatchedChange, void, undefined> {
  let revision = 0n;
  let events: WatchedEvent[] = [];
  for await (const response of responses) {
    if (response.canceled) {
      throw BigInt(response.compact_revision) > 0n
        ? new CompactedError(BigInt(response.compact_revision))
        : new Error(`etcd canceled the watch: ${response.cancel_reason || 'no reason given'}`);
    }
    for (const { type, kv } of response.events) {
      const at = BigInt(kv.mod_revision);
      if (at !== revision && events.length > 0) {
        yield { revision, events };
        events = [];
      }
      revision = at;
      events.push(eventOf(type, kv));
    }
    if (!response.fragment && events.length > 0) {
      yield { revision, events };
      events = [];
    }
  }
}

/** Converts an event. etcd3 declares the kind as a number, but delivers its name. */
function eventOf(kind: unknown, { key, value, lease }: IKeyValue): WatchedEvent {
  return kind === 'Delete' ? { kind: 'delete', key } : { kind: 'put', key, value, lease: BigInt(lease) };
}
