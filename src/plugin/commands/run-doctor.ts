/** Implements `kubectl etcd doctor`. */
import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { type Paint, paintFor, type Style } from '../../runtime/terminal/text-colors.ts';
import { type Finding, runDoctorChecks } from '../diagnose/doctor-checks.ts';
import { examineCluster } from '../inspect/collect-doctor-data.ts';
import { commandPrefixesOf, withAccess } from './run-with-kubernetes-connection.ts';

export function runDoctor(
  name: string,
  { output }: { readonly output: OutputFormat },
  command: Command,
): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const observation = await showProgressIfSlow(`Checking ${name}`, () =>
      examineCluster(access, name, signal),
    );
    const findings = runDoctorChecks(observation, commandPrefixesOf(command));
    printResult(
      output,
      { findings, unseen: observation.unseen },
      textOf(findings, paintFor(process.stdout, process.env)),
    );
    return findings.some(({ verdict }) => verdict === 'bad') ? EXIT.failure : EXIT.ok;
  });
}

const SIGNS: Readonly<Record<Finding['verdict'], readonly [Style, string]>> = {
  good: ['good', '✓'],
  warning: ['busy', '!'],
  bad: ['bad', '✗'],
  unknown: ['dim', '?'],
};

function textOf(findings: readonly Finding[], paint: Paint): string {
  return findings
    .map(({ about, verdict, message, remedy }) => {
      const next = remedy === null ? '' : `\n    ${paint('call', remedy)}`;
      return `${paint(...SIGNS[verdict])} ${about}: ${message.replaceAll(/\s+/g, ' ')}${next}\n`;
    })
    .join('');
}
