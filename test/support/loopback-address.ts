import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/**
 * A /24 network of loopback addresses, reserved against other claims from any process until it is disposed of or this
 * process exits. All ports of its addresses are free to use.
 */
export type LoopbackAddresses = AsyncDisposable & {
  /** For example, `127.141.7.`. */
  readonly prefix: string;
  /**
   * Returns the address `PREFIX1ORDINAL` for the member of `ordinal` (0 to 9). The matching host template is
   * `PREFIX1{ordinal}`.
   */
  readonly of: (ordinal: number) => string;
};

/** A claim is a listener on this port of the network's first address. The kernel rejects a second listener. */
const CLAIM_PORT = 4711;

/** There are 32,000 networks, far more than are ever in use at once. */
const ATTEMPTS_MAX = 64;

/** Claims a network of loopback addresses. Release it with `await using`. */
export async function claimLoopbackAddresses(): Promise<LoopbackAddresses> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    // The second byte is 128 to 254, because the lower half is for manually started clusters.
    const prefix = `127.${randomBetween(128, 254)}.${randomBetween(0, 254)}.`;
    const claim = await listen(`${prefix}1`);
    if (claim !== undefined) {
      return { prefix, of: (ordinal) => `${prefix}1${ordinal}`, [Symbol.asyncDispose]: () => close(claim) };
    }
  }
  throw new Error(`no free loopback network after ${ATTEMPTS_MAX} attempts`);
}

function randomBetween(first: number, last: number): number {
  return first + Math.floor(Math.random() * (last - first + 1));
}

async function listen(host: string): Promise<Server | undefined> {
  const server = createServer().unref();
  server.listen({ host, port: CLAIM_PORT, exclusive: true });
  try {
    await once(server, 'listening');
    return server;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EADDRINUSE') {
      return undefined;
    }
    throw error;
  }
}

async function close(server: Server): Promise<void> {
  server.close();
  await once(server, 'close');
}

/** Returns a seed that selects a local cluster's addresses. It is random so that concurrent runs do not collide. */
export function randomAddressSeed(): number {
  return Math.floor(Math.random() * 2 ** 32);
}
