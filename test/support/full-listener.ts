import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { Worker } from 'node:worker_threads';

/** The listen backlog. Linux queues one connection more than this, and the listener accepts neither. */
const QUEUE = 1;

/** Listens and then blocks its thread, because Node would otherwise accept the connections. */
const LISTENER = `
  const { createServer } = require('node:net');
  const { parentPort, workerData } = require('node:worker_threads');
  const server = createServer();
  server.listen(workerData, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });
`;

/**
 * Makes connections to `host` and the returned port hang until the test ends. The listener's queue is full, so the
 * kernel drops new packets, as the network does for the address of a deleted Pod.
 */
export async function fullListener(t: TestContext, host: string, port = 0): Promise<number> {
  const worker = new Worker(LISTENER, { eval: true, workerData: { host, port, backlog: QUEUE } });
  const waiting: Socket[] = [];
  t.after(async () => {
    for (const socket of waiting) {
      socket.destroy();
    }
    await worker.terminate();
  });
  const [listening]: number[] = await once(worker, 'message');
  if (listening === undefined) {
    throw new Error('the listener has no port');
  }
  while (waiting.length <= QUEUE) {
    const socket = connect({ host, port: listening });
    waiting.push(socket);
    await once(socket, 'connect');
  }
  return listening;
}
