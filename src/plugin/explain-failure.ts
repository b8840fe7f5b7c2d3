import { type Failure, failureText } from '../adapters/kube/outcome.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import { untilServerMinor } from '../adapters/kube/server-version.ts';
import type { Access } from './access.ts';
import { CtlError } from './ctl-error.ts';

/** The first Kubernetes that can have our kinds. */
const MINOR_MIN = 22;

/** What was asked of the API server, such as "list". */
export type Asked = { readonly verb: string; readonly type: ResourceType };

/** A failure as the one sentence that a command ends with. */
export async function explainFailure(
  access: Pick<Access, 'transport' | 'namespace' | 'server'>,
  { verb, type }: Asked,
  failure: Failure,
  signal: AbortSignal,
): Promise<CtlError> {
  const { namespace, server } = access;
  if (failure.kind === 'unknown') {
    return new CtlError(
      'API_SERVER_UNREACHABLE',
      `the API server ${server} gives no answer to go by (${failure.why}): see whether \`kubectl version\` gets one.`,
    );
  }
  if (failure.kind !== 'refused') {
    return new CtlError(
      'REQUEST_REFUSED',
      `the API server refuses to ${verb} ${type.plural}: ${failureText(failure)}.`,
    );
  }
  switch (failure.status) {
    case 401:
      return new CtlError(
        'ACCESS_DENIED',
        `the API server ${server} does not accept your credentials: log in again, or choose another --context.`,
      );
    case 403:
      return new CtlError(
        'ACCESS_DENIED',
        `you may not ${verb} ${type.plural} in namespace ${namespace}: ask for the role ${verb === 'list' || verb === 'get' ? 'view' : 'edit'} there, or name another --namespace.`,
      );
    case 404:
      return new CtlError('DEFINITIONS_MISSING', await whyNoDefinitions(access, type, signal));
    default:
      return new CtlError(
        'REQUEST_REFUSED',
        `the API server refuses to ${verb} ${type.plural}: ${failureText(failure)}.`,
      );
  }
}

async function whyNoDefinitions(
  { transport, server }: Pick<Access, 'transport' | 'server'>,
  { kind, apiVersion }: ResourceType,
  signal: AbortSignal,
): Promise<string> {
  const onFailure = (why: string): never => {
    throw new Error(why);
  };
  const asking = { random: Math.random, pause: async () => undefined, onFailure };
  const minor = await untilServerMinor(transport, asking, signal).catch(() => undefined);
  return minor !== undefined && minor < MINOR_MIN
    ? `the Kubernetes at ${server} is 1.${minor}, and ${kind} needs 1.${MINOR_MIN} or newer: upgrade it, or choose another --context.`
    : `the Kubernetes at ${server} has no ${kind} of ${apiVersion}: install the operator there, or choose another --context.`;
}
