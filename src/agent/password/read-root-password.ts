/** Reads the password with which an agent of the etcd chart calls members that do not accept its certificate. */

import { dirname } from 'node:path';
import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import { createHttpObjectApi } from '../../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../adapters/kube/http-transport.ts';
import { podCredentials } from '../../adapters/kube/pod-credentials.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { passwordIn } from '../../cluster/auth/passwords.ts';
import { readChartAnnotation } from '../../resources/chart-annotation.ts';
import { SECRET, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { rootPasswordOf } from '../../resources/published-password.ts';
import type { PasswordLoopDeps } from './run-password-sync.ts';

/** The callers share one login, so none of their signals applies. */
const READ_MS_MAX = 5_000;

/** Returns undefined if the release has no password. @throws Error if the password cannot be read */
export async function readRootPassword({
  names: { cluster, namespace },
  apiUrl,
  apiTokenFile = '',
}: PasswordLoopDeps['config']): Promise<string | undefined> {
  const transport = createHttpTransport({ ...podCredentials(dirname(apiTokenFile), {}), server: apiUrl });
  const api = createHttpObjectApi({ transport, fieldManager: 'quorate-agent' });
  const signal = AbortSignal.timeout(READ_MS_MAX);
  const read = async (type: ResourceType, name: string) =>
    valueOrRetry(`${type.kind} ${name}`, await api.read(type, { namespace, name }, signal));
  try {
    const source = readChartAnnotation(await read(STATEFUL_SET, cluster))?.desiredPassword ?? undefined;
    const password =
      source && passwordIn(await read(SECRET, source.name), `the Secret ${source.name}`, source.key);
    if (typeof password === 'object') {
      throw new Error(password.message);
    }
    return password && rootPasswordOf(password, undefined);
  } finally {
    await transport.close();
  }
}
