/** Implements `kubectl etcd why`. */
import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { paintFor } from '../../runtime/terminal/text-colors.ts';
import { explain } from '../diagnose/explain-cluster-problems.ts';
import { observeCluster } from '../inspect/observe-cluster.ts';
import { resolveMemberName } from '../inspect/resolve-member-name.ts';
import { explanationText } from '../output/format-problem-explanation.ts';
import { findClusterOrRelease } from '../release/find-releases.ts';
import { commandPrefixesOf, withAccess } from './run-with-kubernetes-connection.ts';

type WhyArguments = {
  readonly name: string;
  readonly member: string | undefined;
  readonly output: OutputFormat;
};

export function runWhy({ name, member, output }: WhyArguments, command: Command): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const observation = await showProgressIfSlow(`Inspecting ${name}`, () =>
      observeCluster(access, name, signal, findClusterOrRelease),
    );
    const memberName = member === undefined ? undefined : resolveMemberName(observation, member);
    const explanation = explain(observation, memberName, commandPrefixesOf(command));
    printResult(output, explanation, explanationText(explanation, paintFor(process.stdout, process.env)));
    return explanation.troubles.length === 0 ? EXIT.ok : EXIT.failure;
  });
}
