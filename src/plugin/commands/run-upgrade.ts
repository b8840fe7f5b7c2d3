/** Implements `kubectl etcd upgrade --plan`. */
import type { Command } from 'commander';
import { type EtcdVersion, parseEtcdVersion, TESTED_ETCD_VERSIONS } from '../../model/etcd-version.ts';
import { isActiveScheduleOf } from '../../resources/backup/one-off-backup.ts';
import { type CommandPrefixes, patchCommand } from '../../resources/diagnosis/patch-command.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { findBackups, findClusterByName } from '../inspect/find-clusters.ts';
import { planUpgrade, type UpgradePlan } from '../operations/upgrade-plan.ts';
import { PluginError } from '../plugin-error.ts';
import { commandPrefixesOf, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

type UpgradeArguments = { readonly to?: EtcdVersion; readonly output: OutputFormat };

export function runUpgrade(
  name: string,
  { to, output }: UpgradeArguments,
  command: Command,
): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const { cluster } = await findClusterByName(context, name);
    const running = parseEtcdVersion(cluster.status?.version ?? '');
    const target = to ?? parseEtcdVersion(TESTED_ETCD_VERSIONS.at(-1) ?? '');
    if (running === undefined || target === undefined) {
      throw new PluginError(
        'VERSION_UNKNOWN',
        `cannot plan the upgrade, because no member of ${name} has reported its version. Run \`kubectl etcd why ${name}\` for details.`,
      );
    }
    const backups = await findBackups(context);
    const hasSchedule = backups.some((backup) => isActiveScheduleOf(name, backup));
    const plan = planUpgrade(running, target, hasSchedule);
    printResult(output, plan, textOf(name, plan, commandPrefixesOf(command)));
    return plan.kind === 'steps' ? EXIT.ok : EXIT.failure;
  });
}

function textOf(name: string, plan: UpgradePlan, { kubectl, program }: CommandPrefixes): string {
  if (plan.kind === 'blocked') {
    return `${plan.why}\n`;
  }
  const [first] = plan.steps;
  if (first === undefined) {
    return `${name} already runs that version.\n`;
  }
  return [
    ...plan.steps.map(({ from, to, notes }, index) =>
      [`${index + 1}. ${from} → ${to}`, ...notes].join('. ').replace('..', '.'),
    ),
    '',
    `To start, run: ${patchCommand(kubectl, name, { version: `v${first.to}` })}`,
    ...(plan.steps.length === 1
      ? []
      : [`Continue with the next step when \`${program} status ${name}\` shows Running.`]),
    '',
  ].join('\n');
}
