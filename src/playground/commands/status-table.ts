import { type MissingVoters, missingText } from '../../model/voters-without-pods.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import type { Paint, Style } from '../../runtime/terminal/text-colors.ts';
import type { MemberRole } from '../demo/member-role.ts';
import type { MemberReport, StatusReport } from './status-report.ts';

const STYLES: Readonly<Record<MemberRole, Style>> = {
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

function rowOf(member: MemberReport, paint: Paint): string[] {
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
