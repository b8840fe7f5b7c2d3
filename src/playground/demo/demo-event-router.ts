/** Receives all events of a running demo, forwards each to the component that tracks it, and keeps the timeline. */

import { podNameOf } from '../../model/member-names-and-urls.ts';
import type { AgentLine } from '../local/agent-log.ts';
import type { LocalClusterEvent } from '../local/cluster-event.ts';
import { type DashboardState, type DashboardStep, dashboardMemberOf } from './dashboard.ts';
import type { DemoStep } from './demo-steps.ts';
import type { DemoView } from './demo-view.ts';
import { type DisplayLine, formatAgentLine, formatEventLine, type Tone } from './event-display-lines.ts';
import { membersOf } from './member-states.ts';
import { MembershipCallCount } from './membership-call-count.ts';
import type { RunStepsDeps, StepDeadline, StepProgress } from './run-demo-steps.ts';
import { MemberStateTracker } from './track-member-states.ts';

/** Write gaps of at least this length appear in the timeline. */
const GAP_MS_MIN = 250;

/** More entries than the tallest terminal can show. */
const TIMELINE_MAX = 200;

/** The name of the cluster, which is also the prefix of the member names. */
export const DEMO_CLUSTER = 'demo';

export class DemoEventRouter {
  readonly watch = new MemberStateTracker();
  readonly calls = new MembershipCallCount(() => performance.now());
  /** When the demo started, on the monotonic clock. */
  readonly startedMs = performance.now();
  /** The deadline of the current step, which restart backoffs extend. */
  deadline: StepDeadline | undefined;
  readonly #startedAtMs = Date.now();
  readonly #steps: readonly DemoStep[];
  readonly #view: DemoView;
  /** The progress of the steps that have begun, by index. */
  readonly #progress: StepProgress[] = [];
  readonly #timeline: DisplayLine[] = [];
  #clusterId: string | null = null;

  constructor(steps: readonly DemoStep[], view: DemoView) {
    this.#steps = steps;
    this.#view = view;
  }

  recordEvent(event: LocalClusterEvent): void {
    this.watch.recordEvent(event);
    if (event.kind === 'container-waiting') {
      this.deadline?.extend(event.delayMs);
    }
    this.#addEntry(formatEventLine(event, DEMO_CLUSTER));
  }

  recordLogLine(ordinal: number, line: AgentLine): void {
    this.calls.recordLogLine(line);
    const entry = formatAgentLine(`${DEMO_CLUSTER}-${ordinal}`, line, Date.now());
    if (entry !== undefined) {
      this.#addEntry(entry);
    }
  }

  recordGap(gapMs: number): void {
    if (gapMs >= GAP_MS_MIN) {
      this.#addMessage('client', `no write was acknowledged for ${Math.round(gapMs)} ms`, 'bad');
    }
  }

  recordUnanswered(endpoint: string, why: string): void {
    // After the first comma, grpc-js lists timing details.
    this.#addMessage('client', `no response from ${endpoint}: ${why.replace(/,.*$/s, '')}`, 'plain');
  }

  recordProgress(index: number, progress: StepProgress): void {
    this.#progress[index] = progress;
    const step = this.#steps[index]?.text ?? '';
    switch (progress.kind) {
      case 'settling':
        this.#addMessage('demo', `waiting before ${step} until etcd's peer connections are 5 s old`, 'plain');
        return;
      case 'running':
        this.#addMessage(
          'demo',
          progress.ordinal === null ? `starting ${step}` : `${step}: ${DEMO_CLUSTER}-${progress.ordinal}`,
          'step',
        );
        return;
      case 'done': {
        const { problem, result, seconds, longestWriteGapMs, clusterId } = progress.report;
        this.#clusterId = clusterId ?? this.#clusterId;
        if (result !== null) {
          this.#addMessage('demo', `${step}: ${result}`, 'good');
        }
        const text = `${step} took ${seconds.toFixed(2)} s, longest write gap ${longestWriteGapMs} ms`;
        this.#addMessage('demo', problem ?? text, problem === null ? 'good' : 'bad');
      }
    }
  }

  /** Returns the current state of the dashboard. */
  dashboardState({
    cluster,
    ledger,
    writer,
  }: Pick<RunStepsDeps, 'cluster' | 'ledger' | 'writer'>): DashboardState {
    const nowMs = performance.now();
    const members = membersOf(this.watch.states);
    const reportedId = members.find(({ status }) => status?.etcd.clusterId)?.status?.etcd.clusterId;
    return {
      etcdVersion: cluster.template.etcdVersion,
      replicas: cluster.replicas(),
      clusterId: this.#clusterId ?? reportedId ?? null,
      elapsedMs: nowMs - this.startedMs,
      startedAtMs: this.#startedAtMs,
      members: members.map((member) => dashboardMemberOf(podNameOf(DEMO_CLUSTER, member.ordinal), member)),
      steps: this.#steps.map(({ text }, index) => dashboardStepOf(text, this.#progress[index], nowMs)),
      writes: { ...ledger.totals(nowMs), isPaused: writer.isPaused },
      timeline: this.#timeline,
    };
  }

  #addMessage(who: string, text: string, tone: Tone): void {
    this.#addEntry({ atMs: Date.now(), who, text, tone, isMajor: tone !== 'plain' });
  }

  #addEntry(entry: DisplayLine): void {
    this.#timeline.push(entry);
    this.#timeline.splice(0, this.#timeline.length - TIMELINE_MAX);
    this.#view.addEntry(entry);
  }
}

function dashboardStepOf(text: string, progress: StepProgress | undefined, nowMs: number): DashboardStep {
  switch (progress?.kind) {
    case undefined:
      return { text, state: 'pending', seconds: null };
    case 'settling':
      return { text, state: 'settling', seconds: null };
    case 'running':
      return { text, state: 'running', seconds: (nowMs - progress.startedMs) / 1000 };
    case 'done': {
      const state = progress.report.problem === null ? 'done' : 'failed';
      return { text, state, seconds: progress.report.seconds };
    }
  }
}
