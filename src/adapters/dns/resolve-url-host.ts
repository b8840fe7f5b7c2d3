import { urlHostOf } from '../../runtime/ip-address.ts';
import type { Resolver } from './resolver.ts';

/** Returns `url` with its host name replaced by an address. Rejects if the host has no address or the lookup fails. */
export async function resolveUrlHost(resolver: Resolver, url: string, signal: AbortSignal): Promise<string> {
  const { hostname } = new URL(url);
  const found = await resolver.addressesOf(hostname, signal);
  const [address] = found.kind === 'found' ? found.addresses : [];
  if (address === undefined) {
    throw new Error(`${hostname} has no address${found.kind === 'unknown' ? `: ${found.why}` : ''}`);
  }
  return url.replace(hostname, urlHostOf(address));
}
