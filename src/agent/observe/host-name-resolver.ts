import { isIPv6, type LookupFunction } from 'node:net';
import type { Resolver } from '../../adapters/dns/resolver.ts';
import type { OwnName, Self } from '../../model/agent-observed-state.ts';
import { dnsNameOf } from '../../model/member-names-and-urls.ts';
import type { PodAddresses } from '../pod-addresses.ts';

/** Resolves host names for every connection that this process opens. Uses quorate's resolver, never the system's. */
export type AddressBook = {
  /**
   * Resolves `host` without the cache. Decisions need this, because etcd also does a fresh lookup when it starts (F34).
   * Returns undefined if the host has no address or the lookup failed.
   */
  addressOf(host: string, signal: AbortSignal): Promise<string | undefined>;
  /** A lookup function for Node sockets. Resolves this Pod's own name without a DNS query. */
  readonly lookup: LookupFunction;
};

/** A host name whose address is known without a DNS query. */
export type KnownName = { readonly host: string; readonly address: string };

/**
 * Creates an address book that uses `resolver`. Socket lookups stop when `signal` aborts. The local etcd is dialed by
 * address, so that it stays reachable during a DNS outage (F58).
 */
export function createAddressBook(resolver: Resolver, own: KnownName, signal: AbortSignal): AddressBook {
  const find = async (
    host: string,
    lookupSignal: AbortSignal,
    age?: 'fresh',
  ): Promise<string | undefined> => {
    const found = await resolver.addressesOf(host, lookupSignal, age);
    return found.kind === 'found' ? found.addresses[0] : undefined;
  };
  return {
    addressOf: (host, lookupSignal) => find(host, lookupSignal, 'fresh'),
    lookup: (host, options, callback) => {
      if (host === own.host) {
        answerLookup(host, own.address, options.all === true, callback);
        return;
      }
      find(host, signal).then(
        (address) => answerLookup(host, address, options.all === true, callback),
        (error: unknown) => callback(error instanceof Error ? error : new Error(String(error)), '', 4),
      );
    },
  };
}

type LookupCallback = Parameters<LookupFunction>[2];

function answerLookup(
  host: string,
  address: string | undefined,
  all: boolean,
  callback: LookupCallback,
): void {
  const family = address !== undefined && isIPv6(address) ? 6 : 4;
  if (address === undefined) {
    const error = Object.assign(new Error(`${host} has no address`), { code: 'ENOTFOUND' });
    callback(error, '', 4);
  } else if (all) {
    callback(null, [{ address, family }]);
  } else {
    callback(null, address, family);
  }
}

export type OwnNameDeps = {
  readonly resolver: Resolver;
  readonly self: Self;
  readonly podAddresses: PodAddresses;
};

/** Checks whether this Pod's DNS name resolves to this Pod. */
export async function resolveOwnName(
  { resolver, self, podAddresses }: OwnNameDeps,
  signal: AbortSignal,
): Promise<OwnName> {
  const found = await resolver.addressesOf(dnsNameOf(self.names, self.ordinal), signal, 'fresh');
  if (found.kind !== 'found') {
    return 'unpublished';
  }
  return found.addresses.some((address) => podAddresses.includes(address)) ? 'published' : 'elsewhere';
}
