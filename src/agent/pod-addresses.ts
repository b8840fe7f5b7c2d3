import { isIP } from 'node:net';
import * as v from 'valibot';
import { canonicalAddress } from '../runtime/ip-address.ts';

/** All addresses of a Pod: one, or two for a dual-stack Pod. */
export type PodAddresses = readonly [string, ...string[]];

/** Parses `status.podIPs` as Kubernetes writes it into an environment variable. The first address is `status.podIP`. */
export const podAddresses = v.pipe(
  v.string(),
  v.check((text) => text.split(',').every((address) => isIP(address) !== 0), 'must be an IP address'),
  v.transform((text): PodAddresses => {
    const [first = '', ...others] = text.split(',').map(canonicalAddress);
    return [first, ...others];
  }),
);
