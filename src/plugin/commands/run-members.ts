/** Implements `kubectl etcd members`. */
import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { paintFor } from '../../runtime/terminal/text-colors.ts';
import { findClusterByName } from '../inspect/find-clusters.ts';
import { clusterReportOf } from '../output/status-output-data.ts';
import { renderMembers } from '../output/status-table.ts';
import { commandPrefixesOf, withAccess } from './run-with-kubernetes-connection.ts';

export function runMembers(
  name: string,
  { output }: { readonly output: OutputFormat },
  command: Command,
): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const found = await showProgressIfSlow(`Querying ${access.server}`, () =>
      findClusterByName(access, name, signal),
    );
    const atMs = Date.now();
    const { members } = clusterReportOf(found, atMs);
    const context = {
      paint: paintFor(process.stdout, process.env),
      atMs,
      program: commandPrefixesOf(command).program,
    };
    printResult(output, { members }, renderMembers(members, context));
    return EXIT.ok;
  });
}
