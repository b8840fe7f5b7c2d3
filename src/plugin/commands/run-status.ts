/** What `status` does once its command line is read. */

import type { Command } from 'commander';
import { pause } from '../../runtime/abort.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { errorText } from '../../runtime/error-text.ts';
import { LiveScreen } from '../../runtime/terminal/live-screen.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { paintFor } from '../../runtime/terminal/paint.ts';
import { resultText } from '../../runtime/terminal/print-result.ts';
import { noteIfSlow } from '../../runtime/terminal/slow-note.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { Access } from '../access.ts';
import { findClusters, missing } from '../inspect/find-clusters.ts';
import { findOperators } from '../inspect/find-operators.ts';
import { type ClusterReport, clusterReportOf } from '../output/cluster-report.ts';
import { renderCluster, renderClusters, type Telling } from '../output/status-table.ts';
import { programsOf, withAccess } from './with-access.ts';

export type StatusArguments = {
  readonly allNamespaces: boolean;
  readonly watch: boolean;
  readonly output: OutputFormat;
};

/** Between two looks of `--watch`: soon enough for people, and little for an API server. */
const WATCH_MS = 2_000;

export function runStatus(
  name: string | undefined,
  options: StatusArguments,
  command: Command,
): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const look = (): Promise<string> =>
      statusText(access, name, options, programsOf(command).program, signal);
    if (options.watch) {
      await watch(look, signal);
    } else {
      process.stdout.write(await noteIfSlow(`Asking ${access.server}`, look));
    }
    return EXIT.ok;
  });
}

async function statusText(
  access: Access,
  name: string | undefined,
  { allNamespaces, output }: StatusArguments,
  program: string,
  signal: AbortSignal,
): Promise<string> {
  const [seen, operators] = await Promise.all([
    findClusters(access, allNamespaces ? undefined : access.namespace, signal),
    findOperators(access.api, signal),
  ]);
  const atMs = Date.now();
  const telling: Telling = { paint: paintFor(process.stdout, process.env), atMs, program };
  const reports = seen.map((each) => clusterReportOf(each, atMs, operators));
  if (name === undefined) {
    const result = { observedAt: timestampOf(atMs), clusters: reports };
    return resultText(output, result, listText(reports, allNamespaces, access, telling));
  }
  const wanted = reports.filter((each) => each.name === name);
  if (wanted.length === 0) {
    throw missing(
      access,
      name,
      reports.map((each) => each.name),
    );
  }
  return wanted
    .map((report) =>
      resultText(output, { observedAt: timestampOf(atMs), ...report }, renderCluster(report, telling)),
    )
    .join('\n');
}

/** An empty table would look like a failure; a sentence is no data, and goes elsewhere. */
function listText(
  reports: readonly ClusterReport[],
  isWide: boolean,
  { namespace }: Access,
  telling: Telling,
): string {
  if (reports.length > 0) {
    return renderClusters(reports, isWide, telling);
  }
  process.stderr.write(
    `There is no EtcdCluster in ${isWide ? 'any namespace' : `namespace ${namespace}`}.\n`,
  );
  return '';
}

/** In place on a terminal; elsewhere one after another, where they differ but for ages. */
async function watch(look: () => Promise<string>, signal: AbortSignal): Promise<void> {
  const screen = process.stdout.isTTY ? new LiveScreen(process.stdout) : undefined;
  screen?.open();
  let last = '';
  try {
    while (!signal.aborted) {
      // An API server that restarts is back soon; what is wrong from the start ends the command.
      const text = await (last === '' ? look() : look().catch((error: unknown) => `${errorText(error)}\n`));
      if (screen !== undefined) {
        const lines = text.split('\n');
        screen.draw(Array.from({ length: screen.space.rows }, (_, row) => lines[row] ?? ''));
      } else if (text !== last) {
        process.stdout.write(text);
      }
      last = text;
      await pause(WATCH_MS, signal);
    }
  } finally {
    screen?.close();
  }
}
