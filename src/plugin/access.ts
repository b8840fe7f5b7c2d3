/** The Kubernetes API as whoever types the command may use it. */
import type { ApiTransport } from '../adapters/kube/api-transport.ts';
import { createHttpObjectApi } from '../adapters/kube/http-object-api.ts';
import { createHttpTransport } from '../adapters/kube/http-transport.ts';
import { findCredentials } from '../adapters/kube/kube-config-credentials.ts';
import type {
  ObjectReader,
  ObjectRehearser,
  ObjectWriter,
  RecordKeeper,
} from '../adapters/kube/object-api.ts';
import { systemClock } from '../runtime/clock.ts';
import { CtlError } from './ctl-error.ts';

/** Which server and namespace, as kubectl takes them. */
export type ConnectOptions = {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly namespace?: string;
};

export type Access = {
  readonly api: ObjectReader & ObjectWriter & RecordKeeper & ObjectRehearser;
  readonly transport: Pick<ApiTransport, 'exchange'>;
  /** The one that was asked for, or that of the context. */
  readonly namespace: string;
  /** URL of the API server, for messages. */
  readonly server: string;
  /** As they were given, for `kubectl` to be called with. */
  readonly given: ConnectOptions;
  close(): Promise<void>;
};

/** Owner of the fields that commands write, as `kubectl get --show-managed-fields` tells them. */
const FIELD_MANAGER = 'kubectl-etcd';

/** @throws CtlError KUBECONFIG_UNUSABLE */
export async function connect(given: ConnectOptions): Promise<Access> {
  const context = given.context === undefined ? {} : { context: given.context };
  const place =
    given.kubeconfig === undefined
      ? ({ kind: 'usual', ...context } as const)
      : ({ kind: 'file', path: given.kubeconfig, ...context } as const);
  const found = await findCredentials(place, () => systemClock.nowMs());
  if (found.kind === 'unusable') {
    throw new CtlError('KUBECONFIG_UNUSABLE', `${found.why}.`);
  }
  const transport = createHttpTransport(found.credentials);
  return {
    api: createHttpObjectApi({ transport, fieldManager: FIELD_MANAGER }),
    transport,
    namespace: given.namespace ?? found.credentials.namespace ?? 'default',
    server: found.credentials.server,
    given,
    close: () => transport.close(),
  };
}
