/** Converts each event of a demo to one line of text, for the live dashboard and for plain output. */
import * as v from 'valibot';
import type { DecisionKind } from '../../model/agent-decision.ts';
import type { HttpClientResult } from '../../runtime/http-client.ts';
import type { AgentLine } from '../local/agent-log.ts';
import type { LocalClusterEvent } from '../local/cluster-event.ts';
import type { Exit } from '../local/container-process.ts';
import { membershipCallIn } from './membership-call-count.ts';

export type Tone = 'plain' | 'good' | 'bad' | 'call' | 'step';

export type DisplayLine = {
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  /** The subject of the entry: a member's name, `cluster`, `client` or `demo`. */
  readonly who: string;
  readonly text: string;
  readonly tone: Tone;
  /** Set for a step, a fault, or a decision that changes the cluster. Only these entries are printed without `--plain`. */
  readonly isMajor?: boolean;
};

type EntryContent = Omit<DisplayLine, 'atMs' | 'who'>;

/** Returns the entry for a supervisor event. `cluster` is the name of the StatefulSet. */
export function formatEventLine(event: LocalClusterEvent, cluster: string): DisplayLine {
  const who = 'ordinal' in event ? `${cluster}-${event.ordinal}` : 'cluster';
  return { atMs: event.atMs, who, ...describeEvent(event) };
}

function describeEvent(event: LocalClusterEvent): EntryContent {
  switch (event.kind) {
    case 'scaled':
      return { text: `desired size ${event.replicasBefore} → ${event.replicas}`, tone: 'step' };
    case 'pod-created':
      return { text: 'Pod created', tone: 'plain' };
    case 'pod-deleting':
      return { text: 'Pod terminating', tone: 'plain' };
    case 'pod-gone':
      return { text: 'Pod deleted', tone: 'plain' };
    case 'container-started':
      return { text: `${event.container} started (process ${event.pid})`, tone: 'plain' };
    case 'container-exited':
      return describeExit(event.container, event.exit);
    case 'container-waiting':
      return { text: `${event.container} will restart in ${event.delayMs / 1000} s (backoff)`, tone: 'bad' };
    case 'pre-stop-called':
      return { text: 'preStop: asking the agent whether to leave the cluster', tone: 'plain' };
    case 'pre-stop-returned':
      return { text: `preStop: ${describeLeaveResponse(event.answer)}`, tone: 'plain', isMajor: true };
    case 'volume-emptied':
      return { text: 'volume wiped', tone: 'bad', isMajor: true };
    case 'orphans-ended':
      return { text: `killed ${event.count} orphaned process(es) of a previous supervisor`, tone: 'plain' };
    case 'trouble':
      return { text: event.message, tone: 'bad', isMajor: true };
  }
}

function describeExit(container: string, { code, signal }: Exit): EntryContent {
  if (signal !== null) {
    return { text: `${container} terminated by ${signal}`, tone: signal === 'SIGTERM' ? 'plain' : 'bad' };
  }
  return {
    text: `${container} ${code === null ? 'failed to start' : `exited with code ${code}`}`,
    tone: code === 0 ? 'plain' : 'bad',
  };
}

/** The response to an agent's `GET /leave`. */
const leaveResponseSchema = v.pipe(v.string(), v.parseJson(), v.object({ message: v.string() }));

function describeLeaveResponse(answer: HttpClientResult): string {
  const parsed = v.safeParse(leaveResponseSchema, answer.kind === 'answered' ? answer.body : '');
  return parsed.success ? parsed.output.message : 'no valid response from the agent';
}

/** pino's numeric level for warnings. */
const LEVEL_WARN = 40;

/** This decision only updates the volume marker just before another decision, so the timeline omits it. */
const QUIET_DECISION = 'write-marker';

const MAJOR_DECISIONS: ReadonlySet<string> = new Set<DecisionKind>([
  'seed',
  'resume',
  'join-as-learner',
  'promote-self',
  'remove-lost-identity',
  'remove-orphan',
  'set-data-aside',
  'take-restored-data',
]);

/** Returns the entry for a line of an agent's log, or undefined for most lines. */
export function formatAgentLine(who: string, line: AgentLine, atMs: number): DisplayLine | undefined {
  const call = membershipCallIn(line);
  if (call !== undefined) {
    const tone = call.outcome === 'done' ? 'call' : 'bad';
    return { atMs, who, text: `${call.call} ${call.outcome}, ${call.durationMs} ms`, tone };
  }
  const message = typeof line['msg'] === 'string' ? line['msg'] : '';
  const decision = line['decision'];
  if (typeof decision === 'string' && decision !== QUIET_DECISION) {
    return {
      atMs,
      who,
      text: message,
      tone: decision === 'settled' ? 'good' : 'plain',
      isMajor: MAJOR_DECISIONS.has(decision),
    };
  }
  const level = line['level'];
  return typeof level === 'number' && level >= LEVEL_WARN
    ? { atMs, who, text: message, tone: 'bad' }
    : undefined;
}
