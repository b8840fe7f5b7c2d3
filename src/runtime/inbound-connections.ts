/** Counts the TCP connections to a port of another process in this network namespace, from Linux's `/proc/net`. */

import { readFile } from 'node:fs/promises';
import { isIP, SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import type { ListenAddress } from './listen-address.ts';

const ESTABLISHED = '01';
const WILDCARDS = ['0.0.0.0', '::'];

export async function countInboundConnections(
  { host, port }: ListenAddress,
  ignored: readonly string[],
): Promise<number> {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')),
  );
  const excluded = ignored.filter((address) => isIP(address) !== 0).map(canonical);
  return tables
    .flatMap((table) => table.split('\n').slice(1))
    .filter((row) => {
      const [, local = '', remote = '', state] = row.trim().split(/\s+/);
      const [localHost = '', localPort = ''] = local.split(':');
      return (
        state === ESTABLISHED &&
        Number.parseInt(localPort, 16) === port &&
        (WILDCARDS.includes(host) || addressOf(localHost) === canonical(host)) &&
        !excluded.includes(addressOf(remote.split(':')[0] ?? ''))
      );
    }).length;
}

/** The kernel prints an address as 32-bit words in the byte order of the machine. */
function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') {
    bytes.swap32();
  }
  return canonical(
    bytes.length === 4 ? bytes.join('.') : (bytes.toString('hex').match(/.{4}/g) ?? []).join(':'),
  );
}

function canonical(address: string): string {
  const family = isIP(address) === 6 ? 'ipv6' : 'ipv4';
  return new SocketAddress({ address, family }).address.replace(/^::ffff:(?=\d+\.)/, '');
}
