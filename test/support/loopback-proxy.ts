/** Proxies on 127.0.0.1. Each connects every tunnel to one fixed target, whichever host the client asks for. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import type { TestContext } from 'node:test';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';
import { serveTcp } from './http-origin.ts';

export type LoopbackProxy = {
  /** `127.0.0.1:PORT`. */
  readonly host: string;
  /** Each tunnel as `USER:PASSWORD@HOST:PORT`, or as `@HOST:PORT` if the client did not log in. */
  readonly tunnels: string[];
};

/** Starts a proxy for `CONNECT` until the test ends. With a certificate, the proxy serves HTTPS. */
export async function serveHttpProxy(t: TestContext, target: URL, tls?: KeyPair): Promise<LoopbackProxy> {
  const tunnels: string[] = [];
  const server =
    tls === undefined ? createServer() : createSecureServer({ cert: tls.certificate, key: tls.key });
  server.on('connect', ({ url, headers }: IncomingMessage, client: Duplex) => {
    const login = Buffer.from(headers['proxy-authorization']?.replace('Basic ', '') ?? '', 'base64');
    tunnels.push(`${login}@${url}`);
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    forward(client, target);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, tunnels };
}

/** Starts a SOCKS5 proxy (RFC 1928) that requires a password (RFC 1929), until the test ends. */
export async function serveSocksProxy(t: TestContext, target: URL): Promise<LoopbackProxy> {
  const tunnels: string[] = [];
  const handshake = async (client: Socket): Promise<void> => {
    const receive = async (): Promise<Buffer> => (await once(client, 'data'))[0];
    await receive();
    client.write(Buffer.from([5, 2]));
    const login = await receive();
    const userEnd = 2 + login.readUInt8(1);
    client.write(Buffer.from([1, 0]));
    const request = await receive();
    const host = request[3] === 1 ? request.subarray(4, -2).join('.') : request.subarray(5, -2);
    const port = request.readUInt16BE(request.length - 2);
    tunnels.push(`${login.subarray(2, userEnd)}:${login.subarray(userEnd + 1)}@${host}:${port}`);
    client.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
    forward(client, target);
  };
  const origin = await serveTcp(t, (client) => void handshake(client).catch(() => client.destroy()));
  return { host: new URL(origin).host, tunnels };
}

function forward(client: Duplex, target: URL): void {
  pipeline(client, connect(Number(target.port), target.hostname), client, () => client.destroy());
}
