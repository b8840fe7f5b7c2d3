import { createServer } from 'node:net';
import { errorCode } from '../../runtime/error-text.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { listenOptionsOf } from '../../runtime/listen-address.ts';

/**
 * Returns the first of `ports` that is in use on `address`, such as `127.0.0.1:2379`, or undefined if all are free. The
 * check briefly listens on each port, so call it only while etcd is not running.
 */
export async function findPortInUse(address: string, ports: readonly number[]): Promise<string | undefined> {
  for (const port of ports) {
    if (await isInUse(address, port)) {
      return `${urlHostOf(address)}:${port}`;
    }
  }
  return undefined;
}

/** Returns true only for EADDRINUSE. Other errors are left for etcd to report, since it knows its own requirements. */
function isInUse(host: string, port: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const server = createServer();
  server.once('error', (error) => resolve(errorCode(error) === 'EADDRINUSE'));
  server.listen({ ...listenOptionsOf({ host, port }), exclusive: true }, () =>
    server.close(() => resolve(false)),
  );
  return promise;
}
