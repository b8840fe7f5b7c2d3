/** Connects to the Kubernetes API with the credentials of the user who runs the command. */

import type { ApiCredentials } from '../adapters/kube/api-credentials.ts';
import type { ApiTransport } from '../adapters/kube/api-transport.ts';
import { createHttpObjectClient } from '../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../adapters/kube/http-transport.ts';
import { findCredentials } from '../adapters/kube/kube-config-credentials.ts';
import type {
  ObjectDryRunner,
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../adapters/kube/object-client-interface.ts';
import { systemClock } from '../runtime/clock.ts';
import { noResponseText } from '../runtime/http-response.ts';
import { PluginError } from './plugin-error.ts';
import { proxyFromEnvironment } from './proxy-from-environment.ts';

/** The kubectl flags that select a server and a namespace. */
export type ConnectOptions = {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly namespace?: string;
};

export type KubernetesConnection = {
  readonly api: ObjectReader & ObjectWriter & RecordClient & ObjectDryRunner;
  readonly transport: Pick<ApiTransport, 'exchange'>;
  /** The namespace from `--namespace`, or else from the context. */
  readonly namespace: string;
  /** The URL of the API server, for messages. */
  readonly server: string;
  /** The flags from the command line, to pass on to `kubectl`. */
  readonly connectOptions: ConnectOptions;
  close(): Promise<void>;
};

/** The field manager of all writes, as shown by `kubectl get --show-managed-fields`. */
const FIELD_MANAGER = 'kubectl-etcd';

/** @throws PluginError KUBECONFIG_UNUSABLE */
export async function connectToKubernetes(connectOptions: ConnectOptions): Promise<KubernetesConnection> {
  const context = connectOptions.context === undefined ? {} : { context: connectOptions.context };
  const source =
    connectOptions.kubeconfig === undefined
      ? ({ kind: 'usual', ...context } as const)
      : ({ kind: 'file', path: connectOptions.kubeconfig, ...context } as const);
  const found = await findCredentials(source, () => systemClock.nowMs());
  if (found.kind === 'unusable') {
    throw new PluginError('KUBECONFIG_UNUSABLE', `${found.why}.`);
  }
  const transport = openTransport(found.credentials);
  return {
    api: createHttpObjectClient({ transport, fieldManager: FIELD_MANAGER }),
    transport,
    namespace: connectOptions.namespace ?? found.credentials.namespace ?? 'default',
    server: found.credentials.server,
    connectOptions,
    close: () => transport.close(),
  };
}

/** As in kubectl, `proxy-url` takes precedence over the proxy variables, and logging in has no timeout. */
function openTransport(credentials: ApiCredentials): ApiTransport {
  const proxy = credentials.proxy ?? proxyFromEnvironment(new URL(credentials.server), process.env);
  const transport = createHttpTransport({ ...credentials, proxy });
  return {
    ...transport,
    // A credential plugin may wait for the user. The result is cached for the request that follows.
    exchange: (request, signal) =>
      credentials.read('nothing', signal).then(
        () => transport.exchange(request, signal),
        (error: unknown) => ({ kind: 'unknown', why: noResponseText(error) }),
      ),
  };
}
