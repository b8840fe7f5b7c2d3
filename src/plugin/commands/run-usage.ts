/** Implements `kubectl etcd usage`. */

import type { Command } from 'commander';
import type { UsageOptions } from '../../jobs/usage/usage-report.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import { readUsageOfCluster, readUsageOfFile } from '../operations/read-usage.ts';
import { formatUsage, usageCommandsOf } from '../output/format-usage.ts';
import { findClusterOrRelease } from '../release/find-releases.ts';
import {
  commandPrefixesOf,
  type OutputArguments,
  runInterruptibly,
  runWithKubernetesConnection,
} from './run-with-kubernetes-connection.ts';

type UsageArguments = OutputArguments & UsageOptions & { readonly file?: string };

export function runUsage(
  name: string | undefined,
  { file, output, depth, separator }: UsageArguments,
  command: Command,
): Promise<number> {
  const progress = createProgressLine(process.stderr);
  const options = { depth, separator };

  if (file !== undefined && name === undefined) {
    return runInterruptibly(command, async (signal) => {
      const report = await readUsageOfFile(file, options, progress.show, signal).finally(progress.end);
      printResult(output, report, formatUsage(report, file, undefined));
      return EXIT.ok;
    });
  }
  if (file !== undefined || name === undefined) {
    command.error('specify either the name of a cluster, or --file', { exitCode: EXIT.usage });
  }

  return runWithKubernetesConnection(command, async (context) => {
    const inspected = await findClusterOrRelease(context, name);
    const report = await readUsageOfCluster(context, inspected, options, progress.show).finally(progress.end);
    const commands = usageCommandsOf(commandPrefixesOf(command).program, name, report);
    printResult(output, { ...report, commands }, formatUsage(report, report.member ?? name, commands));
    return EXIT.ok;
  });
}
