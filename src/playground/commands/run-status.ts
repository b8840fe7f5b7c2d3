import { type MissingVoters, missingText } from '../../model/voters-without-pods.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { errorText } from '../../runtime/error-text.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import { LiveScreen } from '../../runtime/terminal/live-screen.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { type Paint, paintFor, type Style } from '../../runtime/terminal/text-colors.ts';
import type { DemoMemberRole } from '../demo/member-states.ts';
import { type ClusterSnapshot, snapshotUnsupervised } from '../local/cluster-snapshot.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import { type ClusterArguments, stateFlagOf, stateFolderOf } from './state-folder.ts';
import { type LocalMemberReport, type StatusReport, statusReportOf } from './status-report.ts';

export type LocalStatusArguments = ClusterArguments & { readonly watch: boolean; readonly json: boolean };

const WATCH_MS = 1_000;

/**
 * Implements `quorate status` and returns the exit code.
 * @throws LocalClusterError the same errors as `fetchSnapshot`
 */
export function runStatus(options: LocalStatusArguments): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  const paint = paintFor(process.stdout, process.env);
  const textOf = (report: StatusReport): string => renderStatus(report, paint, stateFlagOf(options.state));
  return abortOnInterrupt(async (signal) => {
    if (options.watch) {
      await watch(async () => textOf(statusReportOf(await loadSnapshot(folder, signal))), signal);
      return EXIT.ok;
    }
    const report = statusReportOf(await loadSnapshot(folder, signal));
    printResult(options.json ? 'json' : options.output, report, textOf(report));
    return report.isUnsupervised ? EXIT.failure : EXIT.ok;
  });
}

/** Fetches a snapshot from the supervisor. If the supervisor has died, inspects the orphaned processes directly. */
async function loadSnapshot(folder: string, signal: AbortSignal): Promise<ClusterSnapshot> {
  try {
    return await fetchSnapshot(folder, signal);
  } catch (error) {
    const isGone = error instanceof LocalClusterError && error.code === 'SUPERVISOR_GONE';
    const unsupervised = isGone ? await snapshotUnsupervised(folder, signal) : undefined;
    if (unsupervised === undefined) {
      throw error;
    }
    return unsupervised;
  }
}

/**
 * Shows the status repeatedly: in place on a terminal, and appended otherwise. Errors are shown but do not end the
 * loop, because a stopped cluster may be started again.
 */
async function watch(render: () => Promise<string>, signal: AbortSignal): Promise<void> {
  const screen = process.stdout.isTTY ? new LiveScreen(process.stdout) : undefined;
  screen?.open();
  try {
    while (!signal.aborted) {
      const text = await render().catch((error: unknown) => `${errorText(error)}\n`);
      if (screen === undefined) {
        process.stdout.write(text);
      } else {
        screen.draw(linesFor(text, screen.space.rows));
      }
      await pause(WATCH_MS, signal);
    }
  } finally {
    screen?.close();
  }
}

/** Returns exactly one line for each terminal row, so that the previous content is erased. */
function linesFor(text: string, rows: number): readonly string[] {
  const lines = text.split('\n');
  return Array.from({ length: rows }, (_, row) => lines[row] ?? '');
}

const STYLES: Readonly<Record<DemoMemberRole, Style>> = {
  leader: 'good',
  voter: 'good',
  learner: 'busy',
  starting: 'busy',
  'at-gate': 'busy',
  leaving: 'busy',
  down: 'bad',
  unresponsive: 'bad',
  unknown: 'bad',
};

/** Renders the status as human-readable text that ends with a newline. */
export function renderStatus(report: StatusReport, paint: Paint, stateFlag = ''): string {
  const { name, etcdVersion, replicas, clusterId, stateFolder } = report;
  const size = replicas === 1 ? '1 member' : `${replicas} members`;
  const identity = clusterId === null ? '' : ` · cluster ${clusterId}`;
  return [
    `${paint('title', name)} · etcd ${etcdVersion} · ${size} desired${identity}`,
    paint('dim', stateFolder),
    ...(report.isUnsupervised ? [paint('bad', unsupervisedText(stateFlag))] : []),
    ...(report.held === null ? [] : [paint('busy', report.held)]),
    ...(report.missing === null ? [] : [paint('bad', missingVotersText(report.missing, stateFlag))]),
    '',
    ...(report.members.length === 0
      ? [paint('dim', noMembersText(replicas))]
      : [membersTable(report, paint)]),
    '',
  ].join('\n');
}

function missingVotersText(missing: MissingVoters, stateFlag: string): string {
  return `No member is serving: ${missingText(missing)} (\`quorate scale ${missing.size}${stateFlag}\`).`;
}

function unsupervisedText(stateFlag: string): string {
  return `The supervisor has died, so members are not restarted and the cluster cannot be scaled. Restart the cluster with \`quorate up${stateFlag}\`, or stop it with \`quorate down${stateFlag}\`.`;
}

function noMembersText(replicas: number): string {
  return replicas === 0
    ? 'No members are running: the cluster is hibernated and its volumes are kept. Resume it with `quorate scale N`.'
    : 'No Pods yet.';
}

const TITLES = ['NAME', 'ROLE', 'ETCD', 'AGENT', 'ADDRESS', 'INDEX', 'DECISION', 'REASON'] as const;

function membersTable({ members }: StatusReport, paint: Paint): string {
  return plainTable(
    TITLES.map((title) => paint('dim', title)),
    members.map((member) => rowOf(member, paint)),
  );
}

function rowOf(member: LocalMemberReport, paint: Paint): string[] {
  const { name, role, pids, address, raftIndex, decision, reason, silent } = member;
  return [
    name,
    paint(STYLES[role], role),
    String(pids.etcd ?? '-'),
    String(pids.agent ?? '-'),
    address,
    raftIndex ?? '-',
    decision ?? '-',
    reason ?? paint('bad', silent === null ? '-' : `agent not responding: ${silent}`),
  ];
}
