import { once } from 'node:events';
import type { Server } from 'node:net';
import { isWildcardAddress } from './ip-address.ts';

/** The address on which a server listens. As in etcd, both `0.0.0.0` and `::` mean all IPv4 and IPv6 addresses. */
export type ListenAddress = { readonly host: string; readonly port: number };

/** Parses `:8080`, `127.0.0.1:8080` or `[::1]:8080`. Returns undefined for anything else. */
export function parseListenAddress(text: string): ListenAddress | undefined {
  const match = /^(?:\[(?<six>[0-9a-fA-F:]+)\]|(?<host>[^:\s]*)):(?<port>[0-9]{1,5})$/.exec(text);
  const port = Number(match?.groups?.['port'] ?? Number.NaN);
  if (match === null || port > 65_535) {
    return undefined;
  }
  const host = match.groups?.['six'] ?? match.groups?.['host'] ?? '';
  return { host: host === '' ? '::' : host, port };
}

/** Resolves when `server` is listening. Rejects if the address is in use or is not a local address. */
export async function listenAt(server: Server, { host, port }: ListenAddress): Promise<void> {
  server.listen(listenOptionsOf({ host, port }));
  await once(server, 'listening');
}

/**
 * Returns the options for Node's `listen`. Without a host, Node binds to `::`, or to `0.0.0.0` if the kernel has no
 * IPv6.
 */
export function listenOptionsOf({ host, port }: ListenAddress): {
  readonly host?: string;
  readonly port: number;
} {
  return isWildcardAddress(host) ? { port } : { host, port };
}
