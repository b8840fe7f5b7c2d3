import { type MissingVoters, missingText } from '../../model/missing-voters.ts';
import type { Paint, Style } from '../../runtime/terminal/paint.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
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

/** A status for people; ends with a newline. */
export function renderStatus(report: StatusReport, paint: Paint, stateFlag = ''): string {
  const { name, etcdVersion, replicas, clusterId, stateFolder } = report;
  const wanted = replicas === 1 ? '1 member' : `${replicas} members`;
  const identity = clusterId === null ? '' : ` · cluster ${clusterId}`;
  return [
    `${paint('title', name)} · etcd ${etcdVersion} · ${wanted} wanted${identity}`,
    paint('dim', stateFolder),
    ...(report.isUnsupervised ? [paint('bad', unsupervised(stateFlag))] : []),
    ...(report.held === null ? [] : [paint('busy', report.held)]),
    ...(report.missing === null ? [] : [paint('bad', missingVotersText(report.missing, stateFlag))]),
    '',
    ...(report.members.length === 0 ? [paint('dim', noMembers(replicas))] : [membersTable(report, paint)]),
    '',
  ].join('\n');
}

function missingVotersText(missing: MissingVoters, stateFlag: string): string {
  return `No member serves: ${missingText(missing)} (\`quorate scale ${missing.size}${stateFlag}\`).`;
}

function unsupervised(stateFlag: string): string {
  return `Its supervisor has died: what still runs is not restarted and cannot be scaled. Start it anew with \`quorate up${stateFlag}\`, or end it with \`quorate down${stateFlag}\`.`;
}

function noMembers(replicas: number): string {
  return replicas === 0
    ? 'No member: the cluster hibernates, its disks stay. Wake it with `quorate scale N`.'
    : 'No Pod yet.';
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
    reason ?? paint('bad', silent === null ? '-' : `agent silent: ${silent}`),
  ];
}
