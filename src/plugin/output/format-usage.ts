/** Formats the report of `kubectl etcd usage`. Pure. */

import type { PrefixUsage, UsageReport } from '../../jobs/usage/usage-report.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import { bytesText } from './status-table.ts';

export type UsageCommands = { readonly compact: string; readonly defragment: string };

type Totals = Pick<PrefixUsage, 'keys' | 'liveBytes' | 'historyBytes'>;

const BAR_CHARS = 10;

/** Returns the commands that free space in a cluster. `program` is `kubectl etcd` with its flags. */
export function usageCommandsOf(program: string, cluster: string, { revision }: UsageReport): UsageCommands {
  return {
    compact: `${program} shell ${cluster} -- compact --physical --command-timeout=5m ${revision}`,
    defragment: `${program} defrag ${cluster}`,
  };
}

export function formatUsage(
  report: UsageReport,
  source: string,
  commands: UsageCommands | undefined,
): string {
  const { revision, databaseBytes, inUseBytes, keys, largestKeys, mostRewrittenKeys } = report;
  const sections = [
    `${source} at revision ${revision}: ${keys} keys in a database of ${bytesText(databaseBytes)}, of which ${bytesText(inUseBytes)} are in use.`,
    plainTable(['LIVE', '', 'HISTORY', '', 'KEYS', '', 'PREFIX'], treeRows(report)),
    largestKeys.length > 0 &&
      plainTable(
        ['SIZE', 'LARGEST KEYS'],
        largestKeys.map(({ key, bytes }) => [bytesText(bytes), key]),
      ),
    mostRewrittenKeys.length > 0 &&
      plainTable(
        ['REVISIONS', 'MOST REWRITTEN KEYS'],
        mostRewrittenKeys.map(({ key, revisions }) => [String(revisions), key]),
      ),
    adviceOf(report, commands),
  ];
  return `${sections.filter(Boolean).join('\n\n')}\n`;
}

/** Both kinds of bytes have the same scale, so that their bars can be compared. */
function treeRows(report: UsageReport): readonly (readonly string[])[] {
  const bytesMax = Math.max(report.liveBytes, report.historyBytes);
  const rowOf = ({ keys, liveBytes, historyBytes }: Totals, label: string): readonly string[] => [
    bytesText(liveBytes),
    barOf(liveBytes, bytesMax),
    bytesText(historyBytes),
    barOf(historyBytes, bytesMax),
    String(keys),
    barOf(keys, report.keys),
    label,
  ];

  const rowsBelow = (
    parent: Totals,
    children: readonly PrefixUsage[],
    indent: string,
  ): (readonly string[])[] => {
    const restOf = (field: keyof Totals): number =>
      children.reduce((rest, each) => rest - each[field], parent[field]);
    const rest = {
      keys: restOf('keys'),
      liveBytes: restOf('liveBytes'),
      historyBytes: restOf('historyBytes'),
    };
    const hasRest = children.length > 0 && rest.liveBytes + rest.historyBytes > 0;
    const rows = children.flatMap((child, index) => {
      const isLast = index === children.length - 1 && !hasRest;
      return [
        rowOf(child, `${indent}${isLast ? '└─' : '├─'} ${child.prefix}`),
        ...rowsBelow(child, child.children, `${indent}${isLast ? ' ' : '│'}  `),
      ];
    });
    return hasRest ? [...rows, rowOf(rest, `${indent}└─ (other keys)`)] : rows;
  };
  return [rowOf(report, '(all keys)'), ...rowsBelow(report, report.prefixes, '')];
}

function barOf(value: number, max: number): string {
  return '█'.repeat(Math.round((value / Math.max(1, max)) * BAR_CHARS)).padEnd(BAR_CHARS, '·');
}

function adviceOf(report: UsageReport, commands: UsageCommands | undefined): string {
  const { compact, defragment } = commands ?? {
    compact: `etcdctl compact --physical ${report.revision}`,
    defragment: 'etcdctl defrag',
  };
  const compaction = [
    `If you compact first, it would free about ${bytesText(report.freedByCompactionBytes)} more. Clients can then no longer read or watch earlier revisions:`,
    `  ${compact}`,
  ];
  return [
    `A defragmentation would free about ${bytesText(report.freedByDefragmentationBytes)}:`,
    `  ${defragment}`,
    ...(report.freedByCompactionBytes > 0 ? compaction : []),
  ].join('\n');
}
