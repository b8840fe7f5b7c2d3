/** Implements `kubectl etcd status` and `members`. */

import type { Command } from 'commander';
import { pause } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { errorText } from '../../runtime/error-text.ts';
import { LiveScreen } from '../../runtime/terminal/live-screen.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult, resultText } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { paintFor } from '../../runtime/terminal/text-colors.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { CommandContext } from '../checked-api.ts';
import { clusterNotFoundError, findClusterByName } from '../inspect/find-clusters.ts';
import { findOperators } from '../inspect/find-operators.ts';
import { type ClusterReport, clusterReportOf } from '../output/status-output-data.ts';
import {
  renderCluster,
  renderClusters,
  renderMembers,
  type StatusRenderContext,
} from '../output/status-table.ts';
import { findClustersAndReleases } from '../release/find-releases.ts';
import {
  commandPrefixesOf,
  type OutputArguments,
  runWithKubernetesConnection,
} from './run-with-kubernetes-connection.ts';

export type StatusArguments = {
  readonly allNamespaces: boolean;
  readonly watch: boolean;
  readonly output: OutputFormat;
};

/** The polling interval of `--watch`, which feels responsive and puts little load on the API server. */
const WATCH_MS = 2_000;

export function runStatus(
  name: string | undefined,
  options: StatusArguments,
  command: Command,
): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const render = (): Promise<string> =>
      statusText(context, name, options, commandPrefixesOf(command).program);
    if (options.watch) {
      await watch(render, context.signal);
    } else {
      process.stdout.write(await showProgressIfSlow(`Querying ${context.server}`, render));
    }
    return EXIT.ok;
  });
}

async function statusText(
  context: CommandContext,
  name: string | undefined,
  { allNamespaces, output }: StatusArguments,
  program: string,
): Promise<string> {
  const [{ clusters, names }, operators] = await Promise.all([
    findClustersAndReleases(context, { namespace: allNamespaces ? undefined : context.namespace, name }),
    findOperators(context.api, context.signal),
  ]);
  const atMs = Date.now();
  const view: StatusRenderContext = { paint: paintFor(process.stdout, process.env), atMs, program };
  const reports = clusters.map((each) => clusterReportOf(each, atMs, operators));
  if (name === undefined) {
    const result = { observedAt: timestampOf(atMs), clusters: reports };
    return resultText(output, result, listText(reports, allNamespaces, context, view));
  }
  if (reports.length === 0) {
    throw clusterNotFoundError(context, name, names);
  }
  return reports
    .map((report) =>
      resultText(output, { observedAt: timestampOf(atMs), ...report }, renderCluster(report, view)),
    )
    .join('\n');
}

/** If there are no clusters, prints a note to stderr, because an empty table would look like a failure. */
function listText(
  reports: readonly ClusterReport[],
  isWide: boolean,
  { namespace }: CommandContext,
  view: StatusRenderContext,
): string {
  if (reports.length > 0) {
    return renderClusters(reports, isWide, view);
  }
  process.stderr.write(`No EtcdClusters found in ${isWide ? 'any namespace' : `namespace ${namespace}`}.\n`);
  return '';
}

/** Redraws the output in place on a terminal. Otherwise, prints the output again whenever it changes. */
async function watch(render: () => Promise<string>, signal: AbortSignal): Promise<void> {
  const screen = process.stdout.isTTY ? new LiveScreen(process.stdout) : undefined;
  screen?.open();
  let last = '';
  try {
    while (!signal.aborted) {
      // An error on the first poll ends the command. Later errors are only shown, because the API server may be
      // restarting.
      const text = await (last === ''
        ? render()
        : render().catch((error: unknown) => `${errorText(error)}\n`));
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

export function runMembers(name: string, { output }: OutputArguments, command: Command): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const found = await showProgressIfSlow(`Querying ${context.server}`, () =>
      findClusterByName(context, name),
    );
    const atMs = Date.now();
    const { members } = clusterReportOf(found, atMs);
    const view = {
      paint: paintFor(process.stdout, process.env),
      atMs,
      program: commandPrefixesOf(command).program,
    };
    printResult(output, { members }, renderMembers(members, view));
    return EXIT.ok;
  });
}
