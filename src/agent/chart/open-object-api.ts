/** Opens the client with which an agent of the etcd chart reads and writes the Secrets of its release. */

import { dirname } from 'node:path';
import { type ApiTransport, createExchange } from '../../adapters/kube/api-transport.ts';
import { createHttpObjectClient } from '../../adapters/kube/http-object-client.ts';
import { nodeHttpSender } from '../../adapters/kube/node-http-sender.ts';
import { podCredentials } from '../../adapters/kube/pod-credentials.ts';
import { createHttpClient } from '../../runtime/http-client.ts';

type ApiConfig = { readonly apiUrl: string; readonly apiTokenFile?: string | undefined };

export function openObjectApi({ apiUrl, apiTokenFile = '' }: ApiConfig): {
  readonly api: ReturnType<typeof createHttpObjectClient>;
  readonly transport: ApiTransport;
} {
  const http = createHttpClient();
  const { read } = podCredentials(dirname(apiTokenFile), {});
  const transport: ApiTransport = {
    exchange: createExchange(read, nodeHttpSender(http, apiUrl), 'retry'),
    stream: async () => ({ kind: 'unknown', why: 'the agent does not support watches' }),
    close: () => http.close(),
  };
  return { api: createHttpObjectClient({ transport, fieldManager: 'quorate-agent' }), transport };
}
