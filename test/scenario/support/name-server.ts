import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import type { TestContext } from 'node:test';
import { decode } from 'dns-packet';
import { podAddressOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { answerQuery, type DnsFault } from '../../../src/playground/local/dns-answer.ts';
import type { PodRecord } from '../../../src/playground/local/dns-zone.ts';
import { urlHostOf } from '../../../src/runtime/ip-address.ts';
import type { Scenario } from './cluster-fixture.ts';

const PORTS = [
  { name: 'peer', port: 2380 },
  { name: 'client', port: 2379 },
];
const TTL_SECONDS = 5;
const NXDOMAIN = 3;

/** Addresses by ordinal. A dual-stack Pod has two. */
type Addresses = Readonly<Record<number, string | readonly string[]>>;

/** A name server that the test controls. It replaces the name server of the local cluster. */
export type NameServer = {
  /** Makes the agents use this server. */
  readonly agentEnv: Readonly<Record<string, string>>;
  /** Publishes exactly these ordinals, with their real addresses or with wrong ones. */
  readonly publish: (scenario: Scenario, addresses: Addresses) => void;
  /** The names queried so far, with the time of each query (`Date.now()`). */
  readonly questions: readonly { readonly name: string; readonly atMs: number }[];
  readonly setFault: (fault: DnsFault) => void;
};

/** Starts a name server for one test. Like a cache, the server repeats an NXDOMAIN response for `negativeTtlMs`. */
export async function startNameServer(
  t: TestContext,
  options: { readonly address?: string; readonly port?: number; readonly negativeTtlMs?: number } = {},
): Promise<NameServer> {
  const { address = '127.0.0.1', port = 0, negativeTtlMs = 0 } = options;
  const questions: { readonly name: string; readonly atMs: number }[] = [];
  const absentUntilMs = new Map<string, number>();
  let pods: readonly PodRecord[] = [];
  let fault: DnsFault = { kind: 'none' };
  const answer = (query: Buffer): Buffer | undefined => {
    const name = decode(query).questions?.[0]?.name.toLowerCase() ?? '';
    const nowMs = Date.now();
    questions.push({ name, atMs: nowMs });
    const isAbsent = (absentUntilMs.get(name) ?? 0) > nowMs;
    const zone = {
      domain: 'cluster.local',
      ports: PORTS,
      ttlSeconds: TTL_SECONDS,
      pods: isAbsent ? [] : pods,
    };
    const response = answerQuery(query, zone, 'udp', fault);
    if (!isAbsent && response !== undefined && (response.readUInt16BE(2) & 0xf) === NXDOMAIN) {
      absentUntilMs.set(name, nowMs + negativeTtlMs);
    }
    return response;
  };
  const socket = await listen(address, port, answer);
  t.after(() => socket.close());
  return {
    agentEnv: { QUORATE_DNS_SERVERS: `${urlHostOf(address)}:${socket.address().port}` },
    publish: (scenario, addresses) => {
      const { names } = scenario.local().template;
      const { cluster, service, namespace } = names;
      pods = Object.entries(addresses).flatMap(([ordinal, own]) =>
        [own].flat().map((each) => ({ name: `${cluster}-${ordinal}`, address: each, service, namespace })),
      );
    },
    questions,
    setFault: (next) => {
      fault = next;
    },
  };
}

/** Returns the real addresses of `ordinals`. */
export function trueAddresses(
  scenario: Scenario,
  ordinals: readonly number[],
): Readonly<Record<number, string>> {
  const { block } = scenario.local().template;
  return Object.fromEntries(ordinals.map((ordinal) => [ordinal, podAddressOf(block, ordinal)]));
}

async function listen(
  address: string,
  port: number,
  answer: (query: Buffer) => Buffer | undefined,
): Promise<Socket> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  socket.on('message', (query, from) => {
    const response = answer(query);
    if (response !== undefined) {
      socket.send(response, from.port, from.address);
    }
  });
  socket.bind({ address, port });
  await once(socket, 'listening');
  return socket;
}
