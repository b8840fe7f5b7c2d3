/** DNS as one agent asks it. */
import type { Lookup, Resolver } from '../../src/adapters/dns/resolver.ts';
import { dnsNameOf, hostOf, ORDINAL_MAX } from '../../src/model/naming.ts';
import { ask } from './agent-ask.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import { NAMES, type World } from './world.ts';

/** The resolver's own patience with servers that are silent, in ms. */
const DNS_MS_MAX = 1_000;

const SILENCE: Lookup = { kind: 'unknown', why: 'no answer in time' };
const NOTHING: Lookup = { kind: 'no-such-name' };

const ORDINAL_OF_NAME = new Map(
  Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => ordinal).flatMap((ordinal) => [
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
    return address === undefined ? NOTHING : { kind: 'found', ttlSeconds: 5, addresses: [String(address)] };
  };
  return {
    addressesOf: (name, signal) => ask(world, agent, signal, () => lookUp(name), SILENCE, DNS_MS_MAX),
  };
}
