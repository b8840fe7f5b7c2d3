import type { Style } from '../../runtime/terminal/text-colors.ts';
import type { DashboardMember, DashboardState } from './dashboard-state.ts';
import { fit, fitRight, type Line } from './fit-text-to-width.ts';
import type { MemberRole } from './member-role.ts';

/** On a narrower terminal, the least important columns are hidden to leave space for the message. */
const WIDE_COLUMNS = 100;

type Column = {
  readonly title: string;
  /** The last column has no width, and takes the remaining space. */
  readonly width?: number;
  readonly right?: boolean;
  /** Whether the column is shown only on a wide terminal. */
  readonly isExtra?: boolean;
  readonly text: (member: DashboardMember) => string;
  readonly style?: (member: DashboardMember) => Style | undefined;
};

type RoleStyle = {
  readonly mark: string;
  readonly style: Style;
  /** A shorter label, for a role whose name is too long for the column. */
  readonly label?: string;
};

const ROLES: Readonly<Record<MemberRole, RoleStyle>> = {
  leader: { mark: '◆', style: 'good' },
  voter: { mark: '●', style: 'good' },
  learner: { mark: '◐', style: 'busy' },
  starting: { mark: '○', style: 'busy' },
  'at-gate': { mark: '○', style: 'busy' },
  leaving: { mark: '◌', style: 'busy' },
  down: { mark: '✗', style: 'bad' },
  unresponsive: { mark: '?', style: 'bad', label: 'no reply' },
  unknown: { mark: '?', style: 'busy' },
};

/** Returns a header line and one line for each member. */
export function memberLines(state: DashboardState, columns: number): readonly Line[] {
  const { members } = state;
  if (members.length === 0) {
    return [
      [
        {
          text:
            state.replicas === 0
              ? ' (hibernated: all members are stopped and their volumes are kept)'
              : ' (no Pods yet)',
          style: 'dim',
        },
      ],
    ];
  }
  const shown = columnsOf(members).filter((column) => column.isExtra !== true || columns >= WIDE_COLUMNS);
  const header: Line = shown.map((column) => ({ text: ` ${cell(column, column.title)}`, style: 'dim' }));
  return [header, ...members.map((member) => memberLine(member, shown))];
}

function memberLine(member: DashboardMember, shown: readonly Column[]): Line {
  return shown.map((column) => {
    const style = column.style?.(member);
    const text = ` ${cell(column, column.text(member))}`;
    return style === undefined ? { text } : { text, style };
  });
}

function cell({ width, right }: Column, text: string): string {
  if (width === undefined) {
    return text;
  }
  return right === true ? fitRight(text, width) : fit(text, width);
}

/** Wide enough for most decisions and their reasons. The width is fixed so that the table does not jitter. */
const DECISION_COLUMNS = 25;

function columnsOf(members: readonly DashboardMember[]): readonly Column[] {
  const longestName = Math.max(...members.map((member) => member.name.length));
  return [
    { title: 'name', width: longestName, text: (member) => member.name },
    {
      title: 'role',
      width: 10,
      text: ({ role }) => `${ROLES[role].mark} ${ROLES[role].label ?? role}`,
      style: ({ role }) => ROLES[role].style,
    },
    { title: 'index', width: 7, right: true, text: (member) => member.raftIndex },
    { title: ' etcd', width: 7, isExtra: true, text: (member) => ` ${member.version}` },
    { title: 'process', width: 8, right: true, text: (member) => String(member.etcdPid ?? '–') },
    {
      title: ' decision',
      width: DECISION_COLUMNS + 1,
      text: ({ decision, reason }) => ` ${decision} ${reason}`,
    },
    { title: ' message', text: (member) => ` ${member.message}`, style: () => 'dim' },
  ];
}
