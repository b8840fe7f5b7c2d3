import { errorText } from '../../runtime/error-text.ts';
import type { ApiCredentials } from './api-credentials.ts';
import { cacheCredentials } from './cache-credentials.ts';
import type { KubeConfigSource } from './kube-config-files.ts';

type CredentialsFound =
  | { readonly kind: 'found'; readonly credentials: ApiCredentials }
  /** The kubeconfig is missing or cannot be used. `why` says what failed and what to do. */
  | { readonly kind: 'unusable'; readonly why: string };

/**
 * Finds the API server and the credentials. @kubernetes/client-node is loaded on demand, because it takes a second to
 * load if it is not bundled.
 */
export async function findCredentials(
  source: KubeConfigSource,
  nowMs: () => number,
): Promise<CredentialsFound> {
  const { loadContext, UnusableKubeConfigError } = await import('./kube-config-files.ts');
  const { credentialsReader } = await import('./kube-config-users.ts');
  try {
    const { name, namespace, cluster } = loadContext(source);
    // If the current context changes later, the credentials of another cluster must not be sent to this server.
    const load = () => credentialsReader({ ...source, context: name });
    const read = cacheCredentials({ load, readCredentials: (reader) => reader(), nowMs });
    return {
      kind: 'found',
      credentials: { server: cluster.server, proxy: cluster.proxyUrl, namespace, read },
    };
  } catch (error) {
    const prefix = error instanceof UnusableKubeConfigError ? '' : 'failed to load the kubeconfig: ';
    return { kind: 'unusable', why: `${prefix}${errorText(error)}` };
  }
}
