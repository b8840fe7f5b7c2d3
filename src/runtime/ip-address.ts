/** Formats and classifies IP addresses. */
import { isIPv6 } from 'node:net';

/** Formats `address` as the host of a URL, with brackets around an IPv6 address. Host names are unchanged. */
export function urlHostOf(address: string): string {
  return isIPv6(address) ? `[${address}]` : address;
}

/** Returns the canonical form of an IPv6 address (RFC 5952), which Kubernetes also uses. Other input is unchanged. */
export function canonicalAddress(address: string): string {
  return URL.parse(`http://[${address}]`)?.hostname.slice(1, -1) ?? address;
}

/** Returns whether `address` is the IPv4 or IPv6 wildcard address. */
export function isWildcardAddress(address: string): boolean {
  return address === '0.0.0.0' || canonicalAddress(address) === '::';
}

/** Reverses `urlHostOf`: removes the brackets that a URL has around an IPv6 address. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}
