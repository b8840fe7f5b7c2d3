/** Queries the agents from outside the Kubernetes cluster. This works without an operator. */

import type { ApiRequest, ApiResponse } from '../../adapters/kube/api-transport.ts';
import { type AgentStatus, parseAgentStatus } from '../../model/agent-status.ts';
import { type PeerLinks, parsePeerLinks } from '../../model/peer-links.ts';
import { AGENT_CONTAINER } from '../../resources/agent-container.ts';
import { IMAGE_NODE } from '../../resources/container-paths.ts';
import { PORTS } from '../../resources/ports.ts';
import { isPlain } from '../../resources/tls-mode.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { CommandResult } from '../../runtime/run-external-command.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';
import type { CommandContext } from '../checked-api.ts';
import { kubectlMissingError, runKubectl } from '../kubectl.ts';
import type { InspectedPod } from './observed-cluster-state.ts';

/** An agent responds within two seconds, even without a quorum. */
const PROBE_LIMITS = { timeoutMs: 4_000, bodyBytesMax: 16 * 1024 };

/**
 * Probes the readiness of each member through the API server's Pod proxy, and returns whether each responding member is
 * serving. RBAC, a NetworkPolicy or a lost node may prevent a response.
 */
export async function probeMembers(
  context: CommandContext,
  pods: readonly InspectedPod[],
): Promise<Readonly<Record<string, boolean>>> {
  const probes = pods
    .filter(({ podIP, isNodeLost }) => podIP !== undefined && !isNodeLost)
    .map(async (pod) => {
      const response = await getFromAgent(context, pod, '/readyz', PROBE_LIMITS);
      // The API server reports its own errors as JSON, and an agent responds in plain text.
      const isFromAgent =
        response.kind !== 'unknown' && [200, 503].includes(response.status) && !response.body.startsWith('{');
      return isFromAgent ? [[pod.name, response.status === 200] as const] : [];
    });
  return Object.fromEntries((await Promise.all(probes)).flat());
}

/** Requests an endpoint of an agent through the API server's Pod proxy. */
function getFromAgent(
  { transport, namespace, signal }: CommandContext,
  { name }: InspectedPod,
  endpoint: string,
  limits: Pick<ApiRequest, 'timeoutMs' | 'bodyBytesMax'>,
): Promise<ApiResponse> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${name}:${PORTS.agent}/proxy${endpoint}`;
  return transport.exchange({ method: 'GET', path, ...limits }, signal);
}

/** `isDenied` is set if the user lacks a permission or kubectl, so that the failure says nothing about the agent. */
export type AgentAnswer =
  | { readonly status: AgentStatus }
  | { readonly why: string; readonly isDenied: boolean };

/** An agent responds from memory. */
const STATUS_MS_MAX = 3_000;
/** kubectl and Node have to start first, possibly on a busy node. */
const EXEC_MS_MAX = 20_000;
/** The status of a cluster with nine members has a few kilobytes. */
const BODY_BYTES_MAX = 64 * 1024;

/**
 * The program that runs in the agent's container, with the Pod's address and the endpoint as its arguments. It uses the agent's own
 * certificate, so no key leaves the Pod, and etcd's server certificate is not involved. It needs no code from the
 * image, so it works with every version of the agent.
 */
const REQUEST = `
const directory = process.env.QUORATE_TLS_AGENT;
const read = (file) => require('fs').readFileSync(directory + '/' + file);
const tls = directory && { port: ${PORTS.agentTls}, cert: read('${TLS_FILES.certificate}'), key: read('${TLS_FILES.key}'), ca: read('${TLS_FILES.ca}'), allowPartialTrustChain: true, checkServerIdentity() {} };
const fail = (why) => { console.error(why); process.exit(1); };
require(tls ? 'https' : 'http')
  .get({ host: process.argv[1], port: ${PORTS.agent}, path: process.argv[2], timeout: ${STATUS_MS_MAX}, agent: false, ...tls }, (response) => {
    process.exitCode = response.statusCode === 200 ? 0 : 1;
    response.pipe(process.stdout);
  })
  .on('timeout', () => fail('the request timed out'))
  .on('error', (error) => fail(error.message));
`;

/**
 * Uses the API server's Pod proxy if possible. That proxy cannot present a client certificate, and a NetworkPolicy can
 * block it. The request is then sent from the agent's container.
 */
export async function readAgentStatus(context: CommandContext, pod: InspectedPod): Promise<AgentAnswer> {
  const limits = { timeoutMs: STATUS_MS_MAX, bodyBytesMax: BODY_BYTES_MAX };
  const response = isPlain(pod.tls) ? await getFromAgent(context, pod, '/status', limits) : undefined;
  const status = response?.kind === 'answered' ? statusIn(response.body) : undefined;
  return status === undefined ? readInContainer(context, pod) : { status };
}

/** Asks the agent now whether its member is a voter and completes a linearizable read. */
export async function askWhetherServing(context: CommandContext, pod: InspectedPod): Promise<boolean> {
  const result = await requestInContainer(context, pod, '/readyz');
  return result.kind === 'exited' && result.code === 0;
}

/** Asks the agent now to which members its etcd is connected. */
export async function askForLinks(
  context: CommandContext,
  pod: InspectedPod,
): Promise<PeerLinks | undefined> {
  const result = await requestInContainer(context, pod, '/links');
  const lines = result.kind === 'exited' ? result.output.split('\n') : [];
  return lines.map((line) => parsePeerLinks(parseJson(line))).find(Boolean);
}

function requestInContainer(
  context: CommandContext,
  { name, podIP = '' }: InspectedPod,
  endpoint: string,
): Promise<CommandResult> {
  const program = [IMAGE_NODE, '--v8-pool-size=1', '--eval', REQUEST, podIP, endpoint];
  return runKubectl(context, ['exec', name, `--container=${AGENT_CONTAINER}`, '--', ...program], EXEC_MS_MAX);
}

async function readInContainer(context: CommandContext, pod: InspectedPod): Promise<AgentAnswer> {
  const result = await requestInContainer(context, pod, '/status');
  if (result.kind === 'not-started') {
    return { why: kubectlMissingError().message, isDenied: true };
  }
  if (result.kind === 'timed-out') {
    return { why: 'kubectl exec timed out', isDenied: false };
  }
  // kubectl adds its own warnings, and a line with the exit code.
  const lines = result.output.split('\n').filter((line) => !/^(command terminated|$)/.test(line));
  const [status] = lines.flatMap((line) => statusIn(line) ?? []);
  const why = lines.at(-1) ?? `the request exited with code ${result.code}`;
  return status === undefined ? { why, isDenied: /forbidden/i.test(why) } : { status };
}

function statusIn(text: string): AgentStatus | undefined {
  const status = parseAgentStatus(parseJson(text));
  return 'invalid' in status ? undefined : status;
}
