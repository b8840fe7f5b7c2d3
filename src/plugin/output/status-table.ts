/** Formats the reports of `status` and `members` as text. Each text ends with a newline. */
import type { ClusterPhase } from '../../api/types/cluster-status.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import type { Paint, Style } from '../../runtime/terminal/text-colors.ts';
import type { ClusterReport, MemberReport } from './status-output-data.ts';

const STYLES: Readonly<Record<ClusterPhase, Style>> = {
  Running: 'good',
  Stopped: 'dim',
  Creating: 'busy',
  Scaling: 'busy',
  Upgrading: 'busy',
  Recovering: 'busy',
  Restoring: 'busy',
  Migrating: 'busy',
  Deleting: 'busy',
  Failed: 'bad',
};

/** The inputs for rendering, other than the reports. */
export type StatusRenderContext = {
  readonly paint: Paint;
  readonly atMs: number;
  /** The prefix for suggested commands, with the flags that select the same cluster. */
  readonly program: string;
};

const CLUSTER_TITLES = ['NAME', 'PHASE', 'READY', 'LEADER', 'VERSION', 'BACKUP', 'AGE', 'MESSAGE'] as const;
/** Longer messages are truncated; `why` shows them in full. */
const MESSAGE_CHARS_MAX = 80;

/** Renders one line for each cluster. `isWide` adds a namespace column. */
export function renderClusters(
  reports: readonly ClusterReport[],
  isWide: boolean,
  context: StatusRenderContext,
): string {
  const { paint } = context;
  const titles = [...(isWide ? ['NAMESPACE'] : []), ...CLUSTER_TITLES].map((title) => paint('dim', title));
  const rows = reports.map((each) => [...(isWide ? [each.namespace] : []), ...clusterCells(each, context)]);
  return `${plainTable(titles, rows)}\n`;
}

function clusterCells(report: ClusterReport, { paint, atMs }: StatusRenderContext): readonly string[] {
  const { name, ready, size, leader, staleSince, lastBackupAt, createdAt } = report;
  const message = staleSince === null ? (report.message ?? '') : `Status is stale since ${staleSince}.`;
  return [
    name,
    phaseText(report, paint),
    paint(ready >= size ? 'good' : unreadyStyleOf(report), `${ready}/${size}`),
    leader ?? '-',
    versionText(report),
    lastBackupAt === null ? '-' : ageText(atMs - Date.parse(lastBackupAt)),
    createdAt === null ? '-' : ageText(atMs - Date.parse(createdAt)),
    message.length > MESSAGE_CHARS_MAX ? `${message.slice(0, MESSAGE_CHARS_MAX - 1)}…` : message || '-',
  ];
}

/** Unready members are expected while an operation is in progress. */
function unreadyStyleOf({ phase }: ClusterReport): Style {
  return STYLES[phase ?? 'Creating'] === 'busy' ? 'busy' : 'bad';
}

function phaseText({ phase, staleSince }: ClusterReport, paint: Paint): string {
  return phase === null ? '-' : paint(staleSince === null ? STYLES[phase] : 'dim', phase);
}

function versionText({ version, targetVersion }: ClusterReport): string {
  return version === null || targetVersion === null || version === targetVersion
    ? (version ?? targetVersion ?? '-')
    : `${version} → ${targetVersion}`;
}

/** Renders one cluster with its message and its members. */
export function renderCluster(report: ClusterReport, context: StatusRenderContext): string {
  const { paint, program } = context;
  const { namespace, name, ready, size, endpoints, message, staleSince, staleBecause } = report;
  const isFine = message === null && staleSince === null && ready >= size;
  return [
    `${paint('title', `${namespace}/${name}`)} · ${phaseText(report, paint)} · ${ready} of ${size} serving · etcd ${versionText(report)}`,
    ...endpoints.map((endpoint) => paint('dim', endpoint)),
    ...(staleSince === null
      ? []
      : [
          paint(
            'bad',
            `No operator has updated the status since ${staleSince}: ${staleBecause}. The member details below may be outdated.`,
          ),
        ]),
    ...(message === null ? [] : [staleSince === null ? message : `Last reported: ${message}`]),
    '',
    renderMembers(report.members, context).trimEnd(),
    ...(isFine ? [] : ['', paint('dim', `For details, run: ${program} why ${name}`)]),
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

export function renderMembers(members: readonly MemberReport[], { paint }: StatusRenderContext): string {
  if (members.length === 0) {
    return `${paint('dim', 'No members or Pods yet.')}\n`;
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

/** Formats a size, such as `25 MiB`. */
export function bytesText(bytes: number): string {
  const kibibytes = Math.ceil(bytes / KIBIBYTE);
  return kibibytes < KIBIBYTE ? `${kibibytes} KiB` : `${Math.round(kibibytes / KIBIBYTE)} MiB`;
}

const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** A unit is used from this many of the unit on, as in kubectl: `100s`, then `2m`. */
const COUNT_MIN = 2;

/** Formats a duration with a single unit, such as `3h`. */
function ageText(ms: number): string {
  const [unit, size] = UNITS.find(([, each]) => ms >= COUNT_MIN * each) ?? ['s', 1_000];
  return `${Math.max(0, Math.floor(ms / size))}${unit}`;
}
