/**
 * A proxy that runs in a Pod and forwards requests to members, with or without TLS and authentication. `POST
 * /ask?host=HOST:PORT&path=/v3/…` returns the response of etcd's gateway, or status 502 with the error. The program can
 * import only Node.js modules and the files that are mounted with it.
 */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { GatewayClient } from './gateway-client.ts';

const { PORT, TLS_FOLDER: tlsFolder = '', ETCD_USER: name = '', ETCD_PASSWORD: password } = process.env;
const ASK_MS_MAX = 4_000;
/** One attempt in plaintext, one with TLS, and one more with TLS in case the certificate files have just changed. */
const TRIES_MAX = 3;
const clients = new Map<string, GatewayClient>();

createServer((incoming, response) => {
  // See `writer-program.ts`.
  response.shouldKeepAlive = false;
  const url = new URL(incoming.url ?? '/', 'http://asker');
  text(incoming)
    .then((body) => forward(url, body))
    .then((reply) => response.writeHead(200, { 'content-type': 'application/json' }).end(reply))
    .catch((error: unknown) => response.writeHead(502).end(String(error)));
}).listen(Number(PORT));

async function forward({ pathname, searchParams }: URL, body: string): Promise<string> {
  if (pathname !== '/ask') {
    return '{}';
  }
  const client = clientOf(searchParams.get('host') ?? '', searchParams.get('address') ?? undefined);
  const failures: string[] = [];
  while (failures.length < TRIES_MAX) {
    try {
      return await client.ask(searchParams.get('path') ?? '/', JSON.parse(body), ASK_MS_MAX);
    } catch (error) {
      failures.push(error instanceof Error ? error.message : String(error));
    }
  }
  throw new Error(failures.join(', then '));
}

function clientOf(host: string, address: string | undefined): GatewayClient {
  const user = password === undefined ? undefined : { name, password };
  const client = clients.get(`${host} ${address}`) ?? new GatewayClient({ host, address, tlsFolder, user });
  clients.set(`${host} ${address}`, client);
  return client;
}
