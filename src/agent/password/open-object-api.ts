/** Opens the client with which an agent of the etcd chart reads and writes the Secrets of its release. */

import { dirname } from 'node:path';
import { createHttpObjectApi } from '../../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../adapters/kube/http-transport.ts';
import { podCredentials } from '../../adapters/kube/pod-credentials.ts';

type ApiConfig = { readonly apiUrl: string; readonly apiTokenFile?: string | undefined };

export function openObjectApi({ apiUrl, apiTokenFile = '' }: ApiConfig): {
  readonly api: ReturnType<typeof createHttpObjectApi>;
  readonly transport: ReturnType<typeof createHttpTransport>;
} {
  const transport = createHttpTransport({ ...podCredentials(dirname(apiTokenFile), {}), server: apiUrl });
  return { api: createHttpObjectApi({ transport, fieldManager: 'quorate-agent' }), transport };
}
