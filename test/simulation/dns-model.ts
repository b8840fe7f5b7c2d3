/** The DNS records of the headless Service, as CoreDNS with its caches would return them. */
export type DnsModel = {
  /** Published address by ordinal. */
  readonly published: (number | undefined)[];
  /** Ordinals whose record is no longer updated when the Pod changes. */
  readonly frozen: Set<number>;
  /** Ordinals whose name returns NXDOMAIN. */
  readonly hidden: Set<number>;
  isDown: boolean;
};

/** Creates a DNS model without records. */
export function createDnsModel(): DnsModel {
  return { published: [], frozen: new Set(), hidden: new Set(), isDown: false };
}

/** Returns the address that the name of `ordinal` resolves to, or undefined if there is no record or DNS is down. */
export function resolve(dns: DnsModel, ordinal: number): number | undefined {
  return dns.isDown || dns.hidden.has(ordinal) ? undefined : dns.published[ordinal];
}
