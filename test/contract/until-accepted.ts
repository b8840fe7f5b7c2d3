import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

const POLL_MS = 20;

/** Resolves when the address accepts connections. */
export async function untilAccepted(host: string, port: number, signal: AbortSignal): Promise<void> {
  while (!(await accepts(host, port))) {
    signal.throwIfAborted();
    await delay(POLL_MS);
  }
}

async function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
  const answer = await promise;
  socket.destroy();
  return answer;
}
