/** Receives all events of a running demo, and forwards each to the component that tracks it. */

import { memberNameOf } from '../../model/member-names-and-urls.ts';
import type { AgentLine } from '../local/agent-log.ts';
import type { ClusterEvent } from '../local/cluster-event.ts';
import type { LocalCluster } from '../local/local-cluster.ts';
import { type DashboardState, type DashboardStep, dashboardMemberOf } from './dashboard.ts';
import type { Step } from './demo-steps.ts';
import type { DemoView } from './demo-view.ts';
import { entryOfEvent, entryOfLine, type TimelineEntry, type Tone } from './event-display-lines.ts';
import { type MemberStates, membersOf } from './member-states.ts';
import { MembershipCallCount } from './membership-call-count.ts';
import type { StepDeadline, StepProgress } from './run-demo-steps.ts';
import { MemberWatch } from './track-member-states.ts';

/** Write gaps of at least this length appear in the timeline. */
const GAP_MS_MIN = 250;

export class DemoEventRouter {
  readonly watch = new MemberWatch();
  readonly calls = new MembershipCallCount(() => performance.now());
  readonly state: DemoProgress;
  readonly #steps: readonly Step[];
  readonly #view: DemoView;
  readonly #cluster: string;
  #deadline: StepDeadline | undefined;

  constructor(
    steps: readonly Step[],
    cluster: string,
    view: DemoView,
    start: { readonly atMs: number; readonly monotonicMs: number },
  ) {
    this.#steps = steps;
    this.#cluster = cluster;
    this.#view = view;
    this.state = new DemoProgress(steps, start);
  }

  recordEvent(event: ClusterEvent): void {
    this.watch.recordEvent(event);
    if (event.kind === 'container-waiting') {
      this.#deadline?.extend(event.delayMs);
    }
    this.#addEntry(entryOfEvent(event, this.#cluster));
  }

  recordLogLine(ordinal: number, line: AgentLine): void {
    this.calls.recordLogLine(line);
    const entry = entryOfLine(`${this.#cluster}-${ordinal}`, line, Date.now());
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

  setDeadline(deadline: StepDeadline): void {
    this.#deadline = deadline;
  }

  recordProgress(index: number, progress: StepProgress): void {
    this.state.recordProgress(index, progress);
    const step = this.#steps[index]?.text ?? '';
    switch (progress.kind) {
      case 'settling':
        this.#addMessage('demo', `waiting before ${step} until etcd's peer connections are 5 s old`, 'plain');
        return;
      case 'running':
        this.#addMessage(
          'demo',
          progress.ordinal === null ? `starting ${step}` : `${step}: ${this.#cluster}-${progress.ordinal}`,
          'step',
        );
        return;
      case 'done': {
        const { problem, result, seconds, longestWriteGapMs } = progress.report;
        if (result !== null) {
          this.#addMessage('demo', `${step}: ${result}`, 'good');
        }
        const text = `${step} took ${seconds.toFixed(2)} s, longest write gap ${longestWriteGapMs} ms`;
        this.#addMessage('demo', problem ?? text, problem === null ? 'good' : 'bad');
      }
    }
  }

  #addMessage(who: string, text: string, tone: Tone): void {
    this.#addEntry({ atMs: Date.now(), who, text, tone });
  }

  #addEntry(entry: TimelineEntry): void {
    this.state.addEntry(entry);
    this.#view.addEntry(entry);
  }
}

/** More entries than the tallest terminal can show. */
const TIMELINE_MAX = 200;

class DemoProgress {
  readonly #startedAtMs: number;
  readonly #startedMs: number;
  readonly #steps: { readonly text: string; progress: StepProgress | undefined }[];
  readonly #timeline: TimelineEntry[] = [];
  #clusterId: string | null = null;

  constructor(steps: readonly Step[], start: { readonly atMs: number; readonly monotonicMs: number }) {
    this.#steps = steps.map(({ text }) => ({ text, progress: undefined }));
    this.#startedAtMs = start.atMs;
    this.#startedMs = start.monotonicMs;
  }

  addEntry(entry: TimelineEntry): void {
    this.#timeline.push(entry);
    this.#timeline.splice(0, this.#timeline.length - TIMELINE_MAX);
  }

  recordProgress(index: number, progress: StepProgress): void {
    const step = this.#steps[index];
    if (step !== undefined) {
      step.progress = progress;
    }
    if (progress.kind === 'done') {
      this.#clusterId = progress.report.clusterId ?? this.#clusterId;
    }
  }

  /** Returns the dashboard state at `nowMs` on the monotonic clock. */
  toDashboardState(
    cluster: Pick<LocalCluster, 'template' | 'replicas'>,
    states: MemberStates,
    writes: DashboardState['writes'],
    nowMs: number,
  ): DashboardState {
    const { names, etcdVersion } = cluster.template;
    const members = membersOf(states);
    return {
      etcdVersion,
      replicas: cluster.replicas(),
      clusterId:
        this.#clusterId ??
        members.find(({ status }) => status?.etcd.clusterId)?.status?.etcd.clusterId ??
        null,
      elapsedMs: nowMs - this.#startedMs,
      startedAtMs: this.#startedAtMs,
      members: members.map((member) => dashboardMemberOf(memberNameOf(names, member.ordinal), member)),
      steps: this.#steps.map(({ text, progress }) => dashboardStepOf(text, progress, nowMs)),
      writes,
      timeline: this.#timeline,
    };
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
