/** The results of a demo, as `--json` writes them and as text. Durations are measured and then rounded. */
import Table from 'cli-table3';
import type { Paint } from '../../runtime/terminal/text-colors.ts';
import type { CallCounts } from './membership-call-count.ts';

export type StepReport = {
  /** The step as the user wrote it, such as `scale:5`. */
  readonly step: string;
  /** The time from the start of the step until the cluster was fully healthy and acknowledged a new write. */
  readonly seconds: number;
  /** The longest time between two acknowledged writes. After hibernation, it counts from the scale-up. */
  readonly longestWriteGapMs: number;
  /** Whether writing was paused on purpose because the desired size was 0. */
  readonly writerPaused: boolean;
  readonly memberCalls: number;
  readonly memberCallsByKind: CallCounts;
  /** When the last membership call, such as the last promotion, was made. Null if there were no calls. */
  readonly lastMemberCallSeconds: number | null;
  /** The number of serving voters at the end of the step. */
  readonly voters: number;
  /** The last verified cluster ID in hexadecimal, which hibernation preserves. Null if none was verified. */
  readonly clusterId: string | null;
  /** The wait before the step, needed because etcd rejects membership changes while peer connections are new. */
  readonly settledSeconds: number;
  /** The time spent in the kubelet's restart backoff during this step. */
  readonly backOffSeconds: number;
  /** A description of the result, if the name of the step does not make it obvious. Null for most steps. */
  readonly result: string | null;
  /** Why the step failed. Null if it succeeded. */
  readonly problem: string | null;
};

export type DemoReport = {
  /** Whether all checks passed. */
  readonly ok: boolean;
  readonly acknowledged: number;
  /** The writes that got no response, and may or may not have been applied. */
  readonly unanswered: number;
  /** The acknowledged writes that were removed on purpose: deleted, or made after the revision that was restored. */
  readonly givenUp: number;
  /** The other acknowledged writes that were missing at the end. Null if the data could not be read back. */
  readonly lost: number | null;
  readonly hashkvEqual: boolean;
  /** All IDs reported to clients, on peer ports and by agents. One is expected, plus one for each restore. */
  readonly clusterIds: readonly string[];
  readonly etcdVersion: string;
  /** The resident memory of each agent at the end, sorted by ordinal. */
  readonly agentRssBytes: readonly number[];
  /** The longest time between two acknowledged writes, excluding hibernation. */
  readonly longestWriteGapMs: number;
  /** The longest time from resuming a hibernated cluster to its first acknowledged write. 0 without hibernation. */
  readonly longestWakeMs: number;
  readonly seconds: number;
  readonly size: number;
  readonly seed: number;
  readonly steps: readonly StepReport[];
  /** One sentence for each failed check. */
  readonly problems: readonly string[];
};

/** Renders the final report of a demo: a table of the steps, followed by the checks. Each line ends with a newline. */
export function renderDemoReport(report: DemoReport, paint: Paint): string {
  const verdict = report.ok ? paint('good', 'All checks passed.') : paint('bad', 'Some checks failed:');
  return [
    tableOf(report.steps, paint),
    ...notesOn(report.steps).map((note) => paint('dim', note)),
    '',
    ...checks(report),
    verdict,
    ...report.problems.map((problem) => `  - ${problem}`),
    '',
  ].join('\n');
}

function tableOf(steps: readonly StepReport[], paint: Paint): string {
  const titles = ['step', 'seconds', 'longest write gap', 'membership calls', 'voters'];
  const table = new Table({
    head: titles.map((title) => paint('title', title)),
    colAligns: ['left', 'right', 'right', 'left', 'right'],
    // The library's own colors ignore NO_COLOR and pipes.
    style: { head: [], border: [], compact: true },
  });
  for (const [index, step] of steps.entries()) {
    const name = step.problem === null ? step.step : paint('bad', `${step.step} ✗`);
    const gap = gapText(step, steps[index - 1]);
    table.push([name, step.seconds.toFixed(2), gap, callsText(step), String(step.voters)]);
  }
  return table.toString();
}

function gapText(step: StepReport, before: StepReport | undefined): string {
  if (step.writerPaused) {
    return 'paused';
  }
  return `${step.longestWriteGapMs} ms${before?.writerPaused === true ? ' ¹' : ''}`;
}

/** Lists the membership calls by their etcd names, without the common `Member` prefix. */
function callsText({ memberCalls, memberCallsByKind, lastMemberCallSeconds }: StepReport): string {
  const kinds = Object.entries(memberCallsByKind).map(
    ([call, count]) => `${count} ${call.replace(/^Member/, '').toLowerCase()}`,
  );
  return lastMemberCallSeconds === null
    ? '0'
    : `${memberCalls}: ${kinds.join(', ')} (last at ${lastMemberCallSeconds.toFixed(2)} s)`;
}

/** Far longer than an agent needs to notice that its etcd is serving. */
const LATE_SECONDS_MIN = 4;

function isLate({ seconds, lastMemberCallSeconds, backOffSeconds }: StepReport): boolean {
  return (
    lastMemberCallSeconds !== null && seconds - backOffSeconds - lastMemberCallSeconds > LATE_SECONDS_MIN
  );
}

function notesOn(steps: readonly StepReport[]): readonly string[] {
  const notes = steps.flatMap(({ step, result }) => (result === null ? [] : `${step}: ${result}`));
  if (steps.slice(0, -1).some((step) => step.writerPaused)) {
    notes.push('¹ Measured from the scale-up. The client did not write while the cluster was hibernated.');
  }
  if (steps.some(isLate)) {
    notes.push(
      'If a step ends several seconds after its last membership call, a new voter opened its client port late. etcd',
      '3.5 to 3.7 waits 7 s for a response when it registers itself, if its registration already arrived in a snapshot.',
    );
  }
  const settled = steps.reduce((sum, step) => sum + step.settledSeconds, 0);
  if (settled > 0) {
    notes.push(
      `The table excludes ${settled.toFixed(0)} s of waiting between steps: etcd rejects membership changes until its`,
      'peer connections are 5 s old. With --no-settle, the agents do this waiting during the steps instead.',
    );
  }
  const backOff = steps.reduce((sum, step) => sum + step.backOffSeconds, 0);
  if (backOff > 0) {
    notes.push(
      `The table includes ${backOff.toFixed(0)} s of the kubelet's backoff before container restarts.`,
    );
  }
  return notes;
}

const BYTES_PER_MIB = 1024 * 1024;

function checks(report: DemoReport): readonly string[] {
  const { acknowledged, unanswered, givenUp, lost, clusterIds, agentRssBytes } = report;
  const memory = agentRssBytes.map((bytes) => Math.round(bytes / BYTES_PER_MIB)).join(', ');
  return [
    `etcd ${report.etcdVersion}, total time ${report.seconds.toFixed(0)} s, longest write gap ${report.longestWriteGapMs} ms`,
    `${acknowledged} writes acknowledged, ${lost ?? 'an unknown number'} lost (${unanswered} more got no response)`,
    ...(givenUp === 0
      ? []
      : [`${givenUp} acknowledged writes were removed on purpose, by a delete or restore step`]),
    `data hash (hashkv) ${report.hashkvEqual ? 'equal on all members' : 'NOT equal on all members'}`,
    `cluster IDs seen: ${clusterIds.length === 0 ? 'none' : clusterIds.join(', ')}`,
    ...(memory === '' ? [] : [`resident memory of the agents: ${memory} MiB`]),
  ];
}
