import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { type Decision, STAGES } from '../model/agent-decision.ts';
import { type AgentStatus, hasOutdatedCa } from '../model/agent-status.ts';
import { registerProcessMetrics } from '../runtime/process-metrics.ts';

/** The kinds of client request that the agent measures. Both need a quorum. */
type ClientRequest = 'read' | 'write';

type CertificateStatus = NonNullable<AgentStatus['certificates']>[number];

/** The agent's own metrics. Every label has a fixed set of values. */
export type AgentMetrics = {
  readonly registry: Registry;
  readonly membershipCalls: Counter<'call' | 'outcome'>;
  readonly apiCalls: Counter<'method' | 'answered'>;
  /** Records the latency of the local etcd. `durationMs` is undefined if the request failed or timed out. */
  recordRequest(request: ClientRequest, durationMs: number | undefined): void;
  recordChange(timed: TimedChange): void;
  /** Counts a change of decision, and sets the stage gauge to 1 for its stage and 0 for all others. */
  recordDecision(decision: Decision): void;
  /** Exports the time until each certificate in the Pod expires. `certificates` is called on every scrape. */
  registerCertificateExpiry(certificates: () => readonly CertificateStatus[]): void;
};

const REQUESTS: readonly ClientRequest[] = ['read', 'write'];
/** The buckets range from the latency of an idle network and a fast disk up to the request deadlines. */
const REQUEST_BUCKETS_SECONDS = [0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1];
/** A member with intact data is back in a second; a member that receives a large database takes minutes. */
const CHANGE_BUCKETS_SECONDS = [0.5, 2, 10, 60, 300, 1_800];

/**
 * Creates the metrics in a separate registry, so that two agents in one process do not conflict. `nowMs` returns
 * wall-clock time.
 */
export function createAgentMetrics(nowMs: () => number = Date.now): AgentMetrics {
  const registry = new Registry();
  const registers = [registry];

  const stage = new Gauge({
    name: 'quorate_agent_stage',
    help: 'Lifecycle stage of this member: 1 for the current stage, 0 for all others.',
    labelNames: ['stage'],
    registers,
  });

  registerProcessMetrics(registers);
  new Gauge({
    name: 'nodejs_heap_size_used_bytes',
    help: 'Heap memory in use by this process, in bytes.',
    registers,
    collect() {
      this.set(process.memoryUsage().heapUsed);
    },
  });

  const decisions = new Counter({
    name: 'quorate_agent_decisions_total',
    help: 'Number of times the agent changed its decision about what to do next, by decision and reason.',
    labelNames: ['decision', 'reason'],
    registers,
  });

  return {
    registry,
    ...createTimingMetrics(registers),
    membershipCalls: new Counter({
      name: 'quorate_agent_membership_calls_total',
      help: 'Membership calls made to etcd, by call and outcome.',
      labelNames: ['call', 'outcome'],
      registers,
    }),
    apiCalls: new Counter({
      name: 'quorate_agent_api_calls_total',
      help: 'Calls made to the Kubernetes API. Does not increase while the member is in a steady state.',
      labelNames: ['method', 'answered'],
      registers,
    }),
    registerCertificateExpiry: (certificates) => {
      new Gauge({
        name: 'quorate_certificate_ca_outdated',
        help: '1 if etcd has not loaded the CAs that are mounted in the Pod, which needs a restart.',
        registers,
        collect() {
          this.set(Number(hasOutdatedCa(certificates())));
        },
      });
      new Gauge({
        name: 'quorate_certificate_expiry_seconds',
        help: 'Seconds until a certificate in the Pod expires. Negative if it has expired.',
        labelNames: ['side'],
        registers,
        collect() {
          this.reset();
          for (const { side, notAfter } of certificates()) {
            this.set({ side }, Math.round((Date.parse(notAfter) - nowMs()) / 1_000));
          }
        },
      });
    },
    recordDecision: (decision) => {
      decisions.inc({ decision: decision.kind, reason: decision.reason });
      for (const candidate of STAGES) {
        stage.set({ stage: candidate }, candidate === decision.stage ? 1 : 0);
      }
    },
  };
}

function createTimingMetrics(registers: Registry[]): Pick<AgentMetrics, 'recordRequest' | 'recordChange'> {
  const requests = new Histogram({
    name: 'quorate_agent_request_duration_seconds',
    help: 'Latency of linearizable reads and of writes on the local etcd, as a client sees it.',
    labelNames: ['request'],
    buckets: REQUEST_BUCKETS_SECONDS,
    registers,
  });
  const unanswered = new Counter({
    name: 'quorate_agent_requests_unanswered_total',
    help: 'Linearizable reads and writes on the local etcd that failed or timed out.',
    labelNames: ['request'],
    registers,
  });
  const changes = new Histogram({
    name: 'quorate_agent_change_duration_seconds',
    help: 'Time this member took to form the cluster, join, be repaired, resume or leave.',
    labelNames: ['change'],
    buckets: CHANGE_BUCKETS_SECONDS,
    registers,
  });

  for (const request of REQUESTS) {
    requests.zero({ request });
    unanswered.inc({ request }, 0);
  }
  for (const change of MEMBER_CHANGES) {
    changes.zero({ change });
  }

  return {
    recordRequest: (request, durationMs) => {
      if (durationMs === undefined) {
        unanswered.inc({ request });
      } else {
        requests.observe({ request }, durationMs / 1_000);
      }
    },
    recordChange: ({ change, durationMs }) => changes.observe({ change }, durationMs / 1_000),
  };
}

/** The ways in which a member becomes, or stops being, a serving voter. Used as a metric label. */
const MEMBER_CHANGES = ['form', 'join', 'repair', 'resume', 'leave'] as const;
type MemberChange = (typeof MEMBER_CHANGES)[number];

export type TimedChange = { readonly change: MemberChange; readonly durationMs: number };

/** Measures the time from the first decision in which this member is not serving until it serves. */
export class ChangeTimer {
  #sinceMs: number | undefined;
  #change: MemberChange = 'resume';

  /**
   * Must be called with every decision; `nowMs` is monotonic time. Returns the measurement when the member serves
   * again.
   */
  recordDecision(decision: Decision, nowMs: number): TimedChange | undefined {
    if (decision.stage !== 'serving' && decision.stage !== 'out') {
      this.#sinceMs ??= nowMs;
      this.#change = changeAfter(this.#change, decision);
      return undefined;
    }
    const sinceMs = this.#sinceMs;
    const change = this.#change;
    this.#sinceMs = undefined;
    this.#change = 'resume';
    return sinceMs === undefined || decision.stage === 'out'
      ? undefined
      : { change, durationMs: nowMs - sinceMs };
  }
}

/** Classifies the change. A join counts as a repair if the member first discarded its data or its registration. */
function changeAfter(before: MemberChange, { kind }: Decision): MemberChange {
  switch (kind) {
    case 'set-data-aside':
    case 'remove-lost-identity':
      return 'repair';
    case 'seed':
      return 'form';
    case 'join-as-learner':
    case 'start-joined':
      return before === 'repair' ? before : 'join';
    default:
      return before;
  }
}
