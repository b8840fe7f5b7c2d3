/** Reads the password with which an agent of the etcd chart calls members that do not accept its certificate. */

import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { KubeObject } from '../../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { passwordIn } from '../../cluster/auth/passwords.ts';
import { readChartAnnotation } from '../../resources/chart-annotation.ts';
import { SECRET, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { rootPasswordOf } from '../../resources/published-password.ts';
import { openObjectApi } from './open-object-api.ts';
import type { PasswordLoopDeps } from './run-password-sync.ts';

/** The callers share one login, so none of their signals applies. */
const READ_MS_MAX = 5_000;

/** Returns undefined if the release has no password. @throws Error if the password cannot be read */
export async function readRootPassword(config: PasswordLoopDeps['config']): Promise<string | undefined> {
  const { cluster, namespace } = config.names;
  const { api, transport } = openObjectApi(config);
  const signal = AbortSignal.timeout(READ_MS_MAX);
  const read = async <T extends KubeObject>(type: ResourceType<T>, name: string) =>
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
