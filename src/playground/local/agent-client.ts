/** An HTTP client for the agents of a local cluster. */

import { type AgentStatus, parseAgentStatus } from '../../model/agent-status.ts';
import type { HttpClient, HttpClientResult } from '../../runtime/http-client.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { PORTS } from './cluster-paths-and-addresses.ts';

/** The result of a status request: the agent's status, or the reason why there is none. */
export type AgentStatusResult =
  | { readonly kind: 'answers'; readonly status: AgentStatus }
  /** A long poll ended without a change. */
  | { readonly kind: 'unchanged' }
  | { readonly kind: 'silent'; readonly why: string };

/** Makes the request wait, for at most `waitSeconds`, until the `etag` of the status differs from `since`. */
export type LongPoll = { readonly since: string; readonly waitSeconds: number };

/** The agent caches its status, so it responds immediately even on a busy machine. */
const STATUS_TIMEOUT_MS = 2_000;

/** Fetches the status of the agent at `address`. Never throws. */
export async function fetchLocalAgentStatus(
  http: HttpClient,
  address: string,
  signal: AbortSignal,
  longPoll?: LongPoll,
): Promise<AgentStatusResult> {
  const url = agentUrl(address, '/status');
  let timeoutMs = STATUS_TIMEOUT_MS;
  if (longPoll !== undefined) {
    url.search = new URLSearchParams({ since: longPoll.since, wait: `${longPoll.waitSeconds}s` }).toString();
    timeoutMs += longPoll.waitSeconds * 1000;
  }
  return toStatusResult(await http.send({ url: url.href, headers: NO_KEEP_ALIVE, timeoutMs }, signal));
}

/**
 * Calls `GET /leave` on the agent at `address`, which is the preStop hook of the etcd container. Like the kubelet, it
 * ignores the status code and does not retry, and a failure does not stop the Pod from terminating (Kubernetes 1.34,
 * pkg/kubelet/lifecycle/handlers.go).
 */
export function callPreStop(
  http: HttpClient,
  address: string,
  limits: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<HttpClientResult> {
  const url = agentUrl(address, '/leave').href;
  return http.send({ url, headers: NO_KEEP_ALIVE, timeoutMs: limits.timeoutMs }, limits.signal);
}

/** Like the kubelet, use a new connection for each call. A pooled connection could lead to an agent that has died. */
const NO_KEEP_ALIVE = { connection: 'close' };

function agentUrl(address: string, path: string): URL {
  return new URL(`http://${urlHostOf(address)}:${PORTS.agent}${path}`);
}

const NOT_MODIFIED = 304;

function toStatusResult(answer: HttpClientResult): AgentStatusResult {
  switch (answer.kind) {
    case 'answered':
      return answer.status === NOT_MODIFIED ? { kind: 'unchanged' } : parseStatusBody(answer.body);
    case 'refused':
      return { kind: 'silent', why: 'connection refused' };
    default:
      return { kind: 'silent', why: answer.why };
  }
}

function parseStatusBody(body: string): AgentStatusResult {
  const json = parseJson(body);
  if (json === undefined) {
    return { kind: 'silent', why: 'the status response is not JSON' };
  }
  const status = parseAgentStatus(json);
  return 'invalid' in status
    ? { kind: 'silent', why: `the status response is invalid: ${status.invalid}` }
    : { kind: 'answers', status };
}
