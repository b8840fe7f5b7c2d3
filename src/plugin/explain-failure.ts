import { type Failure, failureText } from '../adapters/kube/api-call-outcome.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import { waitForServerMinor } from '../adapters/kube/server-version.ts';
import type { Access } from './connect-to-kubernetes.ts';
import { CtlError } from './plugin-error.ts';

/** The oldest Kubernetes minor version that supports quorate's CRDs. */
const MINOR_MIN = 22;

/** The request that failed, such as "list" on Pods. */
export type FailedApiRequest = { readonly verb: string; readonly type: ResourceType };

/** Converts an API failure into the error that the command prints before it exits. */
export async function explainFailure(
  access: Pick<Access, 'transport' | 'namespace' | 'server'>,
  { verb, type }: FailedApiRequest,
  failure: Failure,
  signal: AbortSignal,
): Promise<CtlError> {
  const { namespace, server } = access;
  if (failure.kind === 'unknown') {
    return new CtlError(
      'API_SERVER_UNREACHABLE',
      `no usable response from the API server ${server} (${failure.why}). Check the connection with \`kubectl version\`.`,
    );
  }
  switch (failure.kind === 'refused' ? failure.status : undefined) {
    case 401:
      return new CtlError(
        'ACCESS_DENIED',
        `the API server ${server} rejected your credentials. Log in again, or choose another --context.`,
      );
    case 403:
      return new CtlError(
        'ACCESS_DENIED',
        `you do not have permission to ${verb} ${type.plural} in namespace ${namespace}. Ask for the ${verb === 'list' || verb === 'get' ? 'view' : 'edit'} role in that namespace, or choose another --namespace.`,
      );
    case 404:
      return new CtlError('DEFINITIONS_MISSING', await explainMissingCrd(access, type, signal));
    default:
      return new CtlError(
        'REQUEST_REFUSED',
        `the API server rejected the request to ${verb} ${type.plural}: ${failureText(failure)}.`,
      );
  }
}

async function explainMissingCrd(
  { transport, server }: Pick<Access, 'transport' | 'server'>,
  { kind, apiVersion }: ResourceType,
  signal: AbortSignal,
): Promise<string> {
  const onFailure = (why: string): never => {
    throw new Error(why);
  };
  const retry = { random: Math.random, pause: async () => undefined, onFailure };
  const minor = await waitForServerMinor(transport, retry, signal).catch(() => undefined);
  return minor !== undefined && minor < MINOR_MIN
    ? `the Kubernetes cluster at ${server} runs version 1.${minor}, but ${kind} requires 1.${MINOR_MIN} or later. Upgrade Kubernetes, or choose another --context.`
    : `the CRD for ${kind} (${apiVersion}) is not installed in the Kubernetes cluster at ${server}. Install the operator, or choose another --context.`;
}
