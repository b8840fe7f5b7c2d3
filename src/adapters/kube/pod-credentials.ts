import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { urlHostOf } from '../../runtime/ip-address.ts';
import type { ApiCredentials } from './api-credentials.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns a Pod's credentials: the ServiceAccount token in `directory`, which the kubelet renews. */
export function podCredentials(directory: string, environment: Environment): ApiCredentials {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = environment;
  return {
    server: `https://${urlHostOf(host)}:${port}`,
    namespace: undefined,
    read: async (_after, signal) => {
      const [token, ca] = await Promise.all(
        ['token', 'ca.crt'].map((file) => readFile(join(directory, file), { encoding: 'utf8', signal })),
      );
      return { headers: { authorization: `Bearer ${token?.trim()}` }, tls: { ca: ca ?? '' } };
    },
  };
}
