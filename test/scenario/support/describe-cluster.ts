import { readFileSync } from 'node:fs';
import { ORDINAL_MAX } from '../../../src/model/member-names-and-urls.ts';
import { type ClusterPaths, CONTAINERS } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import type { Journal } from './journal.ts';

const AGENT_LINES = 14;
const ETCD_LINES = 8;
const LINE_CHARS_MAX = 320;
const EVENTS = 12;

/** Describes the cluster for a failed test: the latest events, and each member's last status and log lines. */
export function describeCluster(journal: Journal, paths: ClusterPaths | undefined): string {
  const parts = [
    `events: ${journal.events
      .slice(-EVENTS)
      .map((event) => JSON.stringify(event))
      .join('\n        ')}`,
  ];
  for (let ordinal = 0; ordinal <= ORDINAL_MAX; ordinal++) {
    const status = journal.statuses.get(ordinal);
    const tails =
      paths === undefined ? [] : CONTAINERS.map((name) => tailOf(paths.logOf(ordinal, name), name));
    if (status !== undefined || tails.some((tail) => tail !== '')) {
      const state =
        status === undefined ? 'not responding' : `${status.decision.kind} ${status.decision.reason}`;
      parts.push(`member ${ordinal}: ${state}: ${status?.decision.message ?? ''}`, ...tails);
    }
  }
  return parts.join('\n');
}

function tailOf(path: string, name: 'agent' | 'etcd'): string {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return '';
  }
  const lines = text.trimEnd().split('\n');
  const interesting = name === 'agent' ? lines : lines.filter((line) => !line.includes('"level":"info"'));
  return interesting
    .slice(name === 'agent' ? -AGENT_LINES : -ETCD_LINES)
    .map((line) => `  ${name}: ${line.slice(0, LINE_CHARS_MAX)}`)
    .join('\n');
}
