/** Implements `kubectl etcd defrag`. */
import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import { findClusterByName } from '../inspect/find-clusters.ts';
import { defragment } from '../operations/defragment.ts';
import { openEtcdctl } from '../operations/etcdctl.ts';
import { bytesText } from '../output/status-table.ts';
import { withAccess } from './run-with-kubernetes-connection.ts';

export function runDefrag(
  name: string,
  { output }: { readonly output: OutputFormat },
  command: Command,
): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const inspected = await findClusterByName(access, name, signal);
    const etcdctl = await openEtcdctl(access, inspected, signal);
    const progress = createProgressLine(process.stderr);
    try {
      const members = await defragment(etcdctl, inspected, (text) => progress.show(`${text} …`), signal);
      progress.end();
      const rows = members.map((each) => [
        each.member,
        bytesText(each.beforeBytes),
        bytesText(each.afterBytes),
      ]);
      printResult(output, { members }, `${plainTable(['MEMBER', 'BEFORE', 'AFTER'], rows)}\n`);
      return EXIT.ok;
    } finally {
      progress.end();
    }
  });
}
