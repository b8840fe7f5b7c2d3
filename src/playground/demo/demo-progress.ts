/** The displayed state of a demo: the progress of its steps and its latest events. */

import { memberNameOf } from '../../model/member-names-and-urls.ts';
import type { LocalCluster } from '../local/local-cluster.ts';
import { type DashboardState, type DashboardStep, dashboardMemberOf } from './dashboard-state.ts';
import type { Step } from './demo-step-types.ts';
import type { TimelineEntry } from './event-display-lines.ts';
import { type MemberStates, membersOf } from './member-states.ts';
import type { StepProgress } from './run-demo-steps.ts';

/** More entries than the tallest terminal can show. */
const TIMELINE_MAX = 200;

export class DemoProgress {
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
