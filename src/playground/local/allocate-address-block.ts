/** Finds a block of unused addresses, so that several clusters can run on one machine at the same time. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { type AddressBlock, blockToTry, MEMBER_PORTS, podAddressOf } from './cluster-paths-and-addresses.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { listenOn } from './server-sockets.ts';

/** One machine does not run this many clusters. If all attempts fail, a port is probably in use on all addresses. */
const BLOCK_TRIES_MAX = 24;

/** Returns a random unsigned 32-bit integer. */
export function randomSeed(): number {
  return randomInt(2 ** 32);
}

/**
 * Tries address blocks in turn until `occupy` succeeds, and returns the block and the result of `occupy`.
 * @throws the last error of `occupy` if all blocks were in use; any other error immediately
 */
export async function allocateAddressBlock<T>(
  seed: number,
  occupy: (block: AddressBlock) => Promise<T>,
): Promise<{ readonly block: AddressBlock; readonly occupied: T }> {
  for (let attempt = 0; ; attempt++) {
    const block = blockToTry(seed, attempt);
    try {
      return { block, occupied: await occupy(block) };
    } catch (error) {
      const isTaken = error instanceof LocalClusterError && error.code === 'ADDRESS_IN_USE';
      if (!isTaken || attempt + 1 === BLOCK_TRIES_MAX) {
        throw error;
      }
    }
  }
}

/**
 * Checks that every port that a member could use in `block` is free.
 * @throws LocalClusterError `ADDRESS_IN_USE`, which names the first unavailable port
 */
export async function checkMemberPorts(block: AddressBlock): Promise<void> {
  for (let ordinal = 0; ordinal <= ORDINAL_MAX; ordinal++) {
    for (const port of MEMBER_PORTS) {
      const probe = createServer();
      await listenOn(probe, { host: podAddressOf(block, ordinal), port });
      await once(probe.close(), 'close');
    }
  }
}
