/** Implements `kubectl etcd members`. */
import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { paintFor } from '../../runtime/terminal/paint.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { noteIfSlow } from '../../runtime/terminal/slow-note.ts';
import { findNamed } from '../inspect/find-clusters.ts';
import { clusterReportOf } from '../output/cluster-report.ts';
import { renderMembers } from '../output/status-table.ts';
import { programsOf, withAccess } from './with-access.ts';

export function runMembers(
  name: string,
  { output }: { readonly output: OutputFormat },
  command: Command,
): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const found = await noteIfSlow(`Querying ${access.server}`, () => findNamed(access, name, signal));
    const atMs = Date.now();
    const { members } = clusterReportOf(found, atMs);
    const context = {
      paint: paintFor(process.stdout, process.env),
      atMs,
      program: programsOf(command).program,
    };
    printResult(output, { members }, renderMembers(members, context));
    return EXIT.ok;
  });
}
