import { isIPv4, isIPv6 } from 'node:net';
import { urlHostOf } from '../../runtime/ip-address.ts';

/** A name server. It is identified by address, so that reaching it needs no DNS lookup. */
export type NameServer = { readonly address: string; readonly port: number };

/** The limit of resolv.conf(5) (MAXNS). Additional servers would not be tried within the timeout. */
export const NAME_SERVERS_MAX = 3;

const DNS_PORT = 53;
const PORT_MAX = 65_535;

/**
 * Returns the name servers in a resolv.conf(5) file, in order; the list may be empty. Like glibc, skips lines without a
 * valid address. Ignores search domains and options.
 */
export function parseResolvConf(text: string): readonly NameServer[] {
  return text
    .split('\n')
    .map((line) => /^nameserver[ \t]+([^\s;#]+)/.exec(line)?.[1] ?? '')
    .filter((address) => isIPv4(address) || isIPv6(address))
    .slice(0, NAME_SERVERS_MAX)
    .map((address) => ({ address, port: DNS_PORT }));
}

/** Parses a list such as `127.0.0.1:5353,10.0.0.10,[fd00::a]:53`, or returns a clause that describes the error. */
export function parseServers(text: string): readonly NameServer[] | { readonly invalid: string } {
  const servers: NameServer[] = [];
  for (const item of text.split(',')) {
    const server = parseServer(item.trim());
    if (server === undefined) {
      return { invalid: `'${item.trim()}' is not ADDRESS or ADDRESS:PORT` };
    }
    servers.push(server);
  }
  return servers.length <= NAME_SERVERS_MAX
    ? servers
    : { invalid: `${servers.length} name servers are listed, but at most ${NAME_SERVERS_MAX} are supported` };
}

/** Formats a server in the syntax that `parseServers` accepts. */
export function formatServer(server: NameServer): string {
  return `${urlHostOf(server.address)}:${server.port}`;
}

function parseServer(item: string): NameServer | undefined {
  if (isIPv6(item)) {
    return { address: item, port: DNS_PORT };
  }
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::([0-9]{1,5}))?$/.exec(item);
  const address = match?.[1] ?? match?.[2] ?? '';
  const port = match?.[3] === undefined ? DNS_PORT : Number(match[3]);
  const isAddress = match?.[1] === undefined ? isIPv4(address) : isIPv6(address);
  return isAddress && port >= 1 && port <= PORT_MAX ? { address, port } : undefined;
}
