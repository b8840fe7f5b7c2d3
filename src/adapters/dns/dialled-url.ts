import { urlHostOf } from '../../runtime/ip-address.ts';
import type { Resolver } from './resolver.ts';

/** `url` with the address of its host in place of the name. Rejects where that has none, or nobody says. */
export async function dialledUrlOf(resolver: Resolver, url: string, signal: AbortSignal): Promise<string> {
  const { hostname } = new URL(url);
  const found = await resolver.addressesOf(hostname, signal);
  const [address] = found.kind === 'found' ? found.addresses : [];
  if (address === undefined) {
    throw new Error(`${hostname} has no address${found.kind === 'unknown' ? `: ${found.why}` : ''}`);
  }
  return url.replace(hostname, urlHostOf(address));
}
