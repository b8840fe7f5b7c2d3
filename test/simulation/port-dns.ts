/** The simulated DNS resolver of one agent. */

import type { Lookup, Resolver } from '../../src/adapters/dns/resolver.ts';
import { dnsNameOf, hostOf } from '../../src/model/member-names-and-urls.ts';
import { sendRequest } from './agent-requests.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import { NAMES, ORDINALS, type World } from './world.ts';

/** The real resolver's timeout for servers that do not respond. */
const DNS_MS_MAX = 1_000;

const TIMED_OUT: Lookup = { kind: 'unknown', why: 'no response in time' };
const NO_SUCH_NAME: Lookup = { kind: 'no-such-name' };

const ORDINAL_OF_NAME = new Map(
  ORDINALS.flatMap((ordinal) => [
    [hostOf(NAMES, ordinal), ordinal],
    [dnsNameOf(NAMES, ordinal), ordinal],
  ]),
);

export function createResolver(world: World, agent: Agent): Resolver {
  const lookUp = (name: string): Lookup | undefined => {
    if (world.dns.isDown) {
      return undefined;
    }
    const address = resolve(world.dns, ORDINAL_OF_NAME.get(name) ?? -1);
    return address === undefined
      ? NO_SUCH_NAME
      : { kind: 'found', ttlSeconds: 5, addresses: [String(address)] };
  };
  return {
    addressesOf: (name, signal) =>
      sendRequest(world, agent, signal, () => lookUp(name), TIMED_OUT, DNS_MS_MAX),
  };
}
