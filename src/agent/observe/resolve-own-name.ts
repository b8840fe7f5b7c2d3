import type { Resolver } from '../../adapters/dns/resolver.ts';
import type { OwnName, Self } from '../../model/agent-observed-state.ts';
import { dnsNameOf } from '../../model/member-names-and-urls.ts';
import type { PodAddresses } from '../pod-addresses.ts';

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
