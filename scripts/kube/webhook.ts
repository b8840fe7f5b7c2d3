/**
 * Serves the test cluster's mutating webhook, and the proxy that the webhook configures in Pods:
 *
 *     node scripts/kube/webhook.ts ADDRESS CERTIFICATE KEY
 *
 * The proxy denies every request, and logs its source address.
 */

import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { json } from 'node:stream/consumers';
import type { Pod } from '../../src/adapters/kube/kubernetes-models.ts';
import { mutatePod } from './mutate-pod.ts';

type Review = { readonly request: { readonly uid: string; readonly object: Pod } };

const WEBHOOK_PORT = 9443;
const PROXY_PORT = 3128;

const [address, certificate = '', key = ''] = process.argv.slice(2);

function responseTo({ request: { uid, object } }: Review): string {
  const pod = mutatePod(object, `http://${address}:${PROXY_PORT}`);
  const operations = Object.entries(pod).map(([field, value]) => ({ op: 'add', path: `/${field}`, value }));
  const patch = Buffer.from(JSON.stringify(operations)).toString('base64');
  const response = { uid, allowed: true, patchType: 'JSONPatch', patch };
  return JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response });
}

// The API server does not repeat a call that fails because the webhook closes an idle connection at that moment.
const options = { cert: readFileSync(certificate), key: readFileSync(key), keepAliveTimeout: 0 };

createTlsServer(options, (request, response) => {
  json(request)
    .then((review) =>
      response.setHeader('content-type', 'application/json').end(responseTo(review as Review)),
    )
    .catch((error: unknown) => response.writeHead(500).end(String(error)));
}).listen(WEBHOOK_PORT, address);

function deny({ socket, method, url }: IncomingMessage): void {
  process.stdout.write(`${socket.remoteAddress} ${method} ${url}\n`);
  socket.on('error', () => undefined).end('HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n');
}

createServer(deny).on('connect', deny).listen(PROXY_PORT, address);
