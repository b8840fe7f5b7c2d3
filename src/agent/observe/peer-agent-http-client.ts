import * as v from 'valibot';
import { type AgentStatus, parseAgentStatus } from '../../model/agent-status.ts';
import type { PeerLinks } from '../../model/peer-links.ts';
import { parsePeerLinks } from '../../model/peer-links.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { parseJson } from '../../runtime/parse-json.ts';

/** An agent's origin, and the server name that its certificate must have if the origin uses https. */
export type AgentAddress = { readonly origin: string; readonly serverName?: string };

/** The fields of an agent's status that other agents use. */
export type AgentReportStatus = Pick<
  AgentStatus,
  | 'ordinal'
  | 'podUid'
  | 'volumeId'
  | 'hasData'
  | 'isEmpty'
  | 'room'
  | 'diskPace'
  | 'copiedAtIndex'
  | 'verifiedAtIndex'
> & {
  readonly certificates?: AgentStatus['certificates'];
  readonly data?: Pick<NonNullable<AgentStatus['data']>, 'clusterId'> | null;
  readonly decision: Pick<AgentStatus['decision'], 'kind' | 'stage'> & {
    readonly reason?: string | undefined;
  };
  readonly etcd: Pick<AgentStatus['etcd'], 'version'> &
    Partial<Pick<AgentStatus['etcd'], 'clusterId' | 'leaderId'>>;
};

/** An agent's response. `late` means that the request timed out, which does not prove that the agent is absent. */
export type PeerAgentReport =
  | { readonly kind: 'answers'; readonly status: AgentReportStatus }
  | { readonly kind: 'silent'; readonly late?: true };

/** A client for the agents in the other Pods. */
export type AgentHttp = {
  status(address: AgentAddress, signal: AbortSignal): Promise<PeerAgentReport>;
  /** Checks whether the agent at `address` can connect to the peer port of `ordinal`. */
  canReach(address: AgentAddress, ordinal: number, signal: AbortSignal): Promise<boolean>;
  /** Returns undefined unless the agent reports the connections of a serving voter. */
  links(address: AgentAddress, signal: AbortSignal): Promise<PeerLinks | undefined>;
};

/** An agent serves its status from memory. A slower agent counts as not responding for this observation. */
const STATUS_TIMEOUT_MS = 300;
/** The other agent connects to this member's peer port before it responds. */
const REACH_TIMEOUT_MS = 800;

const reachSchema = v.object({ reachable: v.boolean() });

/** Creates an HTTP client for the endpoints of other agents. */
export function createAgentHttp(http: HttpClient): AgentHttp {
  return {
    status: async ({ origin, ...name }, signal) => {
      const request = { url: `${origin}/status`, ...name, timeoutMs: STATUS_TIMEOUT_MS };
      const answer = await http.send(request, signal);
      const isOk = answer.kind === 'answered' && answer.status === 200;
      const status = isOk ? parseAgentStatus(parseJson(answer.body)) : undefined;
      if (status === undefined || 'invalid' in status) {
        return answer.kind === 'unknown' ? { kind: 'silent', late: true } : { kind: 'silent' };
      }
      return { kind: 'answers', status };
    },
    links: async ({ origin, ...name }, signal) => {
      const answer = await http.send(
        { url: `${origin}/links`, ...name, timeoutMs: REACH_TIMEOUT_MS },
        signal,
      );
      return answer.kind === 'answered' ? parsePeerLinks(parseJson(answer.body)) : undefined;
    },
    canReach: async ({ origin, ...name }, ordinal, signal) => {
      const url = `${origin}/reach?ordinal=${ordinal}`;
      const answer = await http.send({ url, ...name, timeoutMs: REACH_TIMEOUT_MS }, signal);
      if (answer.kind !== 'answered' || answer.status !== 200) {
        return false;
      }
      const parsed = v.safeParse(reachSchema, parseJson(answer.body));
      return parsed.success && parsed.output.reachable;
    },
  };
}
