import type { Lookup, Resolver } from '../../src/adapters/dns/resolver.ts';

const IP_ADDRESS = /^[0-9.]+$/;

/** Returns a resolver for these addresses by name. The value `unknown` makes the lookup of that name fail. */
export function aFakeResolver(
  addresses: Readonly<Record<string, readonly string[] | 'unknown'>>,
  asked: string[] = [],
): Resolver {
  const lookUp = (name: string): Lookup => {
    const found = IP_ADDRESS.test(name) ? [name] : addresses[name];
    if (found === 'unknown') {
      return { kind: 'unknown', why: 'no answer in time' };
    }
    return found === undefined
      ? { kind: 'no-such-name' }
      : { kind: 'found', addresses: found, ttlSeconds: 5 };
  };
  return {
    addressesOf: async (name, signal) => {
      asked.push(name);
      return signal.aborted ? { kind: 'unknown', why: 'aborted' } : lookUp(name);
    },
  };
}
