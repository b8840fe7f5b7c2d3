import * as v from 'valibot';
import { type AgentStatus, parseAgentStatus } from '../../model/agent-status.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { parseJson } from '../../runtime/parse-json.ts';

/** Where an agent is asked, and who has to answer there under https. */
export type AgentAddress = { readonly origin: string; readonly serverName?: string };

/** What siblings need of an agent's status. */
export type AgentReportStatus = Pick<
  AgentStatus,
  'ordinal' | 'podUid' | 'volumeId' | 'hasData' | 'isEmpty' | 'room' | 'diskPace'
> & {
  readonly data?: Pick<NonNullable<AgentStatus['data']>, 'clusterId'> | null;
  readonly decision: Pick<AgentStatus['decision'], 'kind' | 'stage'>;
  readonly etcd: Pick<AgentStatus['etcd'], 'version'> & Partial<Pick<AgentStatus['etcd'], 'clusterId'>>;
};

/** What an agent says of itself; `late` when it gave no answer in time, which is no proof that it is not there. */
export type AgentReport =
  | { readonly kind: 'answers'; readonly status: AgentReportStatus }
  | { readonly kind: 'silent'; readonly late?: true };

/** The agents in the other Pods, as far as siblings ask them. */
export type AgentHttp = {
  status(address: AgentAddress, signal: AbortSignal): Promise<AgentReport>;
  /** Whether the agent there can dial the peer port of `ordinal`. */
  canReach(address: AgentAddress, ordinal: number, signal: AbortSignal): Promise<boolean>;
};

/** An agent answers its status from memory; a sibling that takes longer counts as silent this time. */
const STATUS_TIMEOUT_MS = 300;
/** The sibling dials this member's peer port itself before it answers. */
const REACH_TIMEOUT_MS = 800;

const reachSchema = v.object({ reachable: v.boolean() });

/** The agents' pages over HTTP. */
export function createAgentHttp(http: HttpClient): AgentHttp {
  return {
    status: async ({ origin, ...name }, signal) => {
      const request = { url: `${origin}/status`, ...name, timeoutMs: STATUS_TIMEOUT_MS };
      const answer = await http.send(request, signal);
      const isPage = answer.kind === 'answered' && answer.status === 200;
      const status = isPage ? parseAgentStatus(parseJson(answer.body)) : undefined;
      if (status === undefined || 'invalid' in status) {
        return answer.kind === 'unknown' ? { kind: 'silent', late: true } : { kind: 'silent' };
      }
      return { kind: 'answers', status };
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
