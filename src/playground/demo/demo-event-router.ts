/** Receives all events of a running demo, and forwards each to the component that tracks it. */
import type { AgentLine } from '../local/agent-log-line.ts';
import type { ClusterEvent } from '../local/cluster-event.ts';
import { DemoProgress } from './demo-progress.ts';
import type { Step } from './demo-step-types.ts';
import type { DemoView } from './demo-view.ts';
import { entryOfEvent, entryOfLine, type TimelineEntry, type Tone } from './event-display-lines.ts';
import { MembershipCallCount } from './membership-call-count.ts';
import type { StepProgress } from './run-demo-steps.ts';
import type { StepDeadline } from './step-deadline.ts';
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
