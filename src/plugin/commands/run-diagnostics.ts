/** Implements `kubectl etcd why`, `doctor` and `support-bundle`. */

import { writeFile } from 'node:fs/promises';
import type { Command } from 'commander';
import { VERSION } from '../../runtime/cli/command-line.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { printResult, resultText } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { type Paint, paintFor, type Style } from '../../runtime/terminal/text-colors.ts';
import { type DoctorFinding, runDoctorChecks } from '../diagnose/doctor-checks.ts';
import { explain } from '../diagnose/explain-cluster-problems.ts';
import { examineCluster, observeCluster } from '../inspect/observe-cluster.ts';
import { resolveMemberName } from '../inspect/resolve-names.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';
import { formatProblemExplanation } from '../output/format-problem-explanation.ts';
import { supportBundle } from '../output/support-bundle.ts';
import { findClusterOrRelease } from '../release/find-releases.ts';
import {
  commandPrefixesOf,
  type OutputArguments,
  runWithKubernetesConnection,
} from './run-with-kubernetes-connection.ts';

export function runWhy(
  name: string,
  member: string | undefined,
  { output }: OutputArguments,
  command: Command,
): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const observation = await showProgressIfSlow(`Inspecting ${name}`, () =>
      observeCluster(context, name, findClusterOrRelease),
    );
    const memberName = member === undefined ? undefined : resolveMemberName(observation, member);
    const explanation = explain(observation, memberName, commandPrefixesOf(command));
    printResult(
      output,
      explanation,
      formatProblemExplanation(explanation, paintFor(process.stdout, process.env)),
    );
    return explanation.troubles.length === 0 ? EXIT.ok : EXIT.failure;
  });
}

export function runDoctor(name: string, { output }: OutputArguments, command: Command): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const observation = await showProgressIfSlow(`Checking ${name}`, () => examineCluster(context, name));
    const findings = runDoctorChecks(observation, commandPrefixesOf(command));
    printResult(
      output,
      { findings, unseen: observation.unseen },
      findingsText(findings, paintFor(process.stdout, process.env)),
    );
    return findings.some(({ verdict }) => verdict === 'bad') ? EXIT.failure : EXIT.ok;
  });
}

const SIGNS: Readonly<Record<DoctorFinding['verdict'], readonly [Style, string]>> = {
  good: ['good', '✓'],
  warning: ['busy', '!'],
  bad: ['bad', '✗'],
  unknown: ['dim', '?'],
};

function findingsText(findings: readonly DoctorFinding[], paint: Paint): string {
  return findings
    .map(({ about, verdict, message, remedy }) => {
      const next = remedy === null ? '' : `\n    ${paint('call', remedy)}`;
      return `${paint(...SIGNS[verdict])} ${about}: ${message.replaceAll(/\s+/g, ' ')}${next}\n`;
    })
    .join('');
}

type SupportBundleArguments = { readonly file?: string };

export function runSupportBundle(
  name: string,
  { file }: SupportBundleArguments,
  command: Command,
): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const observation = await showProgressIfSlow(`Inspecting ${name}`, () => examineCluster(context, name));
    const text = resultText(
      'yaml',
      { program: VERSION, ...supportBundle(observation, commandPrefixesOf(command)) },
      '',
    );
    if (file === '-') {
      process.stdout.write(text);
      return EXIT.ok;
    }
    const path = file ?? `${name}-support-${compactTimestampOf(observation.atMs)}.yaml`;
    await writeFile(path, text, { mode: 0o600 });
    process.stdout.write(`${path}\n`);
    return EXIT.ok;
  });
}
