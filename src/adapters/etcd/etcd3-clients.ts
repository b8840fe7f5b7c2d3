import type { Readable } from 'node:stream';
import type { CallOptions, ChannelOptions, Metadata } from '@grpc/grpc-js';
import { noop } from 'cockatiel';
import {
  Etcd3,
  type IHashKVResponse,
  type ILeaseLeasesResponse,
  type ILeaseTimeToLiveResponse,
  type IOptions,
  type IWatchRequest,
  type IWatchResponse,
} from 'etcd3';
import { errorText } from '../../runtime/error-text.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { trustAnchors } from '../../runtime/trust-anchors.ts';
import { isTokenOutdated } from './classify-error.ts';

/** Connections to the members of one cluster, with one client per dialed URL. */
export type Etcd3Clients = {
  /** Returns the client for `url` without resolving it. The client is created on first use. */
  of(url: string): HashingEtcd3;
  /** Resolves `clientUrl` and returns its client. Rejects if resolution fails or `signal` aborts. */
  reach(clientUrl: string, signal: AbortSignal): Promise<HashingEtcd3>;
  close(): void;
};

/** Returns the URL to dial for `clientUrl`. Rejects if it cannot be resolved. */
export type DialUrlResolver = (clientUrl: string, signal: AbortSignal) => Promise<string>;

type WatchStream = AsyncIterable<IWatchResponse> & {
  readonly _readableState: { highWaterMark: number };
  write(request: IWatchRequest): boolean;
  cancel(): void;
};

/** The clients that gRPC generates from etcd's service definitions. */
type WatchClient = { watch(metadata: Metadata): WatchStream };
type MaintenanceClient = { snapshot(request: object, metadata: Metadata): SnapshotStream };

export type SnapshotStream = Readable & { cancel(): void };

export type TokenSource = { get(): Promise<string | undefined>; invalidate(): void };

/** The private part of etcd3 1.1.2 that provides the metadata of each call. */
type Authenticator = { getMetadata(): Promise<Metadata>; invalidateMetadata(): void };

/** Works around etcd3 1.1.2, which calls `hashKV` although gRPC names the method `hashKv`. */
export class HashingEtcd3 extends Etcd3 {
  /** Returns the hash of all keys up to `revision`. 0 means the member's latest revision. */
  hashKv(revision: bigint, options: CallOptions): Promise<IHashKVResponse> {
    return this.pool.exec('Maintenance', 'hashKv', { revision: revision.toString() }, options);
  }

  /** Sends a token with every call. etcd3's own authentication would dial without the TLS and proxy settings. */
  useTokens(tokens: TokenSource): void {
    const pool = this.pool as unknown as { authenticator: Authenticator };
    const empty = pool.authenticator;
    pool.authenticator = {
      getMetadata: async () => {
        const [metadata, token] = await Promise.all([empty.getMetadata(), tokens.get()]);
        if (token !== undefined) {
          metadata.set('token', token);
        }
        return metadata;
      },
      invalidateMetadata: () => tokens.invalidate(),
    };
    // etcd3 gets a new token only after the error for an invalid token. etcd has not applied the rejected call.
    const exec = this.pool.exec.bind(this.pool);
    this.pool.exec = <T>(...call: Parameters<typeof exec>) =>
      exec<T>(...call).catch((error: unknown) => {
        if (!isTokenOutdated(errorText(error))) {
          throw error;
        }
        tokens.invalidate();
        return exec<T>(...call);
      });
  }

  leaseTimeToLive(lease: bigint, options: CallOptions): Promise<ILeaseTimeToLiveResponse> {
    return this.pool.exec('Lease', 'leaseTimeToLive', { ID: lease.toString() }, options);
  }

  listLeases(options: CallOptions): Promise<ILeaseLeasesResponse> {
    return this.pool.exec('Lease', 'leaseLeases', {}, options);
  }

  /** etcd3's own method passes its arguments in the wrong order, so it sends no token. */
  openSnapshot(): Promise<SnapshotStream> {
    return this.pool.withConnection('Maintenance', ({ client, metadata }) =>
      // The stream keeps an error for its reader, which may start later.
      (client as unknown as MaintenanceClient).snapshot({}, metadata).on('error', () => {}),
    );
  }

  /** Opens a raw watch stream. etcd3's own watcher reconnects automatically, without reporting what it missed. */
  openWatch(request: IWatchRequest): Promise<WatchStream> {
    return this.pool.withConnection('Watch', ({ client, metadata }) => {
      const stream = (client as unknown as WatchClient).watch(metadata);
      // gRPC would buffer 16 responses of any size, and has no option for that number.
      stream._readableState.highWaterMark = 1;
      stream.write(request);
      return stream;
    });
  }
}

/**
 * The flow-control window for clients that read snapshots. With the default of 64 KiB, a snapshot takes 1.6 times as
 * long (measured with 1.3 GB). 8 MiB is no faster.
 */
export const SNAPSHOT_WINDOW: ChannelOptions = {
  'grpc-node.flow_control_window': 1_048_576,
  // The size of a watch response follows the member's `max-request-bytes`, which can exceed gRPC's limit of 4 MiB.
  'grpc.max_receive_message_length': -1,
};

/** Nine members, plus the same number of addresses of recently replaced members. */
const CLIENTS_MAX = 18;
/**
 * These limits bound the time to reconnect to a member that was down. By default, gRPC backs off for up to two minutes.
 */
const RECONNECT_MS_MIN = 50;
const RECONNECT_MS_MAX = 500;

/**
 * Creates clients that never retry. etcd3's circuit breaker would fail calls without sending them, and its retries
 * would repeat membership calls that may already have been applied.
 *
 * `find` must resolve any host names. gRPC would use the system resolver, whose lookups cannot be canceled. An
 * unanswered lookup blocks a file I/O thread, and keeps the process from exiting, for 20 s or more (glibc 2.36).
 */
export function createEtcd3Clients(
  find: DialUrlResolver = async (url) => url,
  identity: () => TlsMaterial | undefined = () => undefined,
  grpcOptions: ChannelOptions = {},
): Etcd3Clients {
  const clients = new Map<string, HashingEtcd3>();
  let currentMaterial: TlsMaterial | undefined;

  const close = (): void => {
    for (const client of clients.values()) {
      client.close();
    }
    clients.clear();
  };

  const of = (url: string, name: string): HashingEtcd3 => {
    const material = identity();
    if (material !== currentMaterial) {
      close();
      currentMaterial = material;
    }
    const key = `${url} ${name}`;
    const cached = clients.get(key);
    if (cached !== undefined) {
      return cached;
    }
    evictOldest(clients);
    const client = createClient(url, name, material, grpcOptions);
    clients.set(key, client);
    return client;
  };

  return {
    of: (url) => of(url, new URL(url).hostname),
    reach: async (clientUrl, signal) => {
      const url = await find(clientUrl, signal);
      // Do not make the call if the caller has already aborted.
      signal.throwIfAborted();
      return of(url, new URL(clientUrl).hostname);
    },
    close,
  };
}

/**
 * Creates a client for `url`. With https, the server certificate is verified against `name`, not the resolved address.
 */
function createClient(
  url: string,
  name: string,
  material: TlsMaterial | undefined,
  grpcOptions: ChannelOptions,
): HashingEtcd3 {
  const isSecure = url.startsWith('https:');
  return new HashingEtcd3({
    hosts: url,
    ...(isSecure && material !== undefined ? { credentials: credentialsOf(material) } : {}),
    faultHandling: { host: () => noop, global: noop },
    grpcOptions: {
      ...(isSecure && new URL(url).hostname !== name
        ? { 'grpc.ssl_target_name_override': name, 'grpc.default_authority': name }
        : {}),
      // Proxy variables are meant for object stores. Members are dialed by address, which `no_proxy` rarely covers.
      'grpc.enable_http_proxy': 0,
      'grpc.enable_channelz': 0,
      'grpc.initial_reconnect_backoff_ms': RECONNECT_MS_MIN,
      'grpc.min_reconnect_backoff_ms': RECONNECT_MS_MIN,
      'grpc.max_reconnect_backoff_ms': RECONNECT_MS_MAX,
      ...grpcOptions,
    },
  });
}

function credentialsOf({ certificate, key, ca }: TlsMaterial): NonNullable<IOptions['credentials']> {
  return {
    rootCertificate: Buffer.from(trustAnchors(ca)),
    certChain: Buffer.from(certificate),
    privateKey: Buffer.from(key),
  };
}

function evictOldest(clients: Map<string, HashingEtcd3>): void {
  const oldest = clients.entries().next();
  if (clients.size >= CLIENTS_MAX && oldest.value !== undefined) {
    const [clientUrl, client] = oldest.value;
    client.close();
    clients.delete(clientUrl);
  }
}

/** Returns a resolver that dials every URL with TLS, for members that accept TLS on their plain text port. */
export function dialingTls(find: DialUrlResolver): DialUrlResolver {
  return async (clientUrl, signal) => (await find(clientUrl, signal)).replace(/^http:/, 'https:');
}
