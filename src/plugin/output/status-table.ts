/** The reports of `status` and `members` for people; each text ends with a newline. */
import type { ClusterPhase } from '../../api/types/cluster-status.ts';
import type { Paint, Style } from '../../runtime/terminal/paint.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import { ageText } from './age-text.ts';
import type { ClusterReport, MemberReport } from './cluster-report.ts';

const STYLES: Readonly<Record<ClusterPhase, Style>> = {
  Running: 'good',
  Stopped: 'dim',
  Creating: 'busy',
  Scaling: 'busy',
  Upgrading: 'busy',
  Recovering: 'busy',
  Restoring: 'busy',
  Deleting: 'busy',
  Failed: 'bad',
};

/** What the texts need beside the reports. */
export type Telling = {
  readonly paint: Paint;
  readonly atMs: number;
  /** How this program is called, with the flags that lead to the same cluster. */
  readonly program: string;
};

const CLUSTER_TITLES = ['NAME', 'PHASE', 'READY', 'LEADER', 'VERSION', 'BACKUP', 'AGE', 'MESSAGE'] as const;
/** Longer ones are for `why`. */
const MESSAGE_CHARS_MAX = 80;

/** One line for each cluster; `isWide`: with their namespaces. */
export function renderClusters(reports: readonly ClusterReport[], isWide: boolean, telling: Telling): string {
  const { paint } = telling;
  const titles = [...(isWide ? ['NAMESPACE'] : []), ...CLUSTER_TITLES].map((title) => paint('dim', title));
  const rows = reports.map((each) => [...(isWide ? [each.namespace] : []), ...clusterCells(each, telling)]);
  return `${plainTable(titles, rows)}\n`;
}

function clusterCells(report: ClusterReport, { paint, atMs }: Telling): readonly string[] {
  const { name, ready, size, leader, staleSince, lastBackupAt, createdAt } = report;
  const message =
    staleSince === null ? (report.message ?? '') : `No operator follows it since ${staleSince}.`;
  return [
    name,
    phaseText(report, paint),
    paint(ready >= size ? 'good' : 'bad', `${ready}/${size}`),
    leader ?? '-',
    versionText(report),
    lastBackupAt === null ? '-' : ageText(atMs - Date.parse(lastBackupAt)),
    createdAt === null ? '-' : ageText(atMs - Date.parse(createdAt)),
    message.length > MESSAGE_CHARS_MAX ? `${message.slice(0, MESSAGE_CHARS_MAX - 1)}…` : message || '-',
  ];
}

function phaseText({ phase, staleSince }: ClusterReport, paint: Paint): string {
  return phase === null ? '-' : paint(staleSince === null ? STYLES[phase] : 'dim', phase);
}

function versionText({ version, targetVersion }: ClusterReport): string {
  return version === null || targetVersion === null || version === targetVersion
    ? (version ?? targetVersion ?? '-')
    : `${version} → ${targetVersion}`;
}

/** One cluster with its members, and what is to be said of it. */
export function renderCluster(report: ClusterReport, telling: Telling): string {
  const { paint, program } = telling;
  const { namespace, name, ready, size, endpoints, message, staleSince, staleBecause } = report;
  const isFine = message === null && staleSince === null && ready >= size;
  return [
    `${paint('title', `${namespace}/${name}`)} · ${phaseText(report, paint)} · ${ready} of ${size} serve · etcd ${versionText(report)}`,
    ...endpoints.map((endpoint) => paint('dim', endpoint)),
    ...(staleSince === null
      ? []
      : [
          paint(
            'bad',
            `No operator follows it since ${staleSince}: ${staleBecause}. What agents say below is as old.`,
          ),
        ]),
    ...(message === null ? [] : [staleSince === null ? message : `It said then: ${message}`]),
    '',
    renderMembers(report.members, telling).trimEnd(),
    ...(isFine ? [] : ['', paint('dim', `${program} why ${name} says more.`)]),
    '',
  ].join('\n');
}

const MEMBER_TITLES = [
  'MEMBER',
  'ROLE',
  'READY',
  'VERSION',
  'DB',
  'LAG',
  'NODE',
  'RESTARTS',
  'REASON',
] as const;

export function renderMembers(members: readonly MemberReport[], { paint }: Telling): string {
  if (members.length === 0) {
    return `${paint('dim', 'No member yet, and no Pod.')}\n`;
  }
  const titles = MEMBER_TITLES.map((title) => paint('dim', title));
  return `${plainTable(
    titles,
    members.map((each) => memberCells(each, paint)),
  )}\n`;
}

function memberCells(member: MemberReport, paint: Paint): readonly string[] {
  const { name, role, ready, version, dbSizeBytes, lagEntries, node, restarts, reason } = member;
  return [
    name,
    role ?? '-',
    ready ? paint('good', 'yes') : paint('bad', 'no'),
    version ?? '-',
    dbSizeBytes === null ? '-' : bytesText(dbSizeBytes),
    lagEntries === null ? '-' : String(lagEntries),
    node ?? '-',
    restarts === null ? '-' : String(restarts),
    reason ?? '-',
  ];
}

const KIBIBYTE = 1024;

/** Such as `25 MiB`. */
export function bytesText(bytes: number): string {
  const kibibytes = Math.ceil(bytes / KIBIBYTE);
  return kibibytes < KIBIBYTE ? `${kibibytes} KiB` : `${Math.round(kibibytes / KIBIBYTE)} MiB`;
}
