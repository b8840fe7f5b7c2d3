/** Implements `kubectl etcd migrate`. */

import type { Command } from 'commander';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { MigrationStatus } from '../../api/types/migration.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult, resultText } from '../../runtime/terminal/print-result.ts';
import { checkedApi } from '../checked-api.ts';
import { findClusterByName } from '../inspect/find-clusters.ts';
import { abortMigration, cutOver } from '../migrate/cut-over.ts';
import type { MigrationPlan, PlanOptions } from '../migrate/plan-migration.ts';
import { planMigrationOf } from '../migrate/plan-migration.ts';
import { restoreOldNames } from '../migrate/redirect-old-names.ts';
import { PluginError } from '../plugin-error.ts';
import { commandPrefixesOf, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

export type MigrateArguments = PlanOptions & {
  readonly plan?: true;
  readonly cutOver?: true;
  readonly abort?: true;
  readonly service?: readonly string[];
  readonly podNames?: true;
  readonly yes: boolean;
  readonly output: OutputFormat;
};

export function runMigrate(name: string, options: MigrateArguments, command: Command): Promise<number> {
  if (options.plan && options.from === undefined && options.endpoints === undefined) {
    command.error('--plan needs the source; specify --from or --endpoints', { exitCode: EXIT.usage });
  }
  return runWithKubernetesConnection(command, async (context) => {
    if (options.plan) {
      const plan = await planMigrationOf(context, name, options, commandPrefixesOf(command));
      printPlan(plan, options.output);
      return plan.manifest === undefined ? EXIT.failure : EXIT.ok;
    }
    const { cluster } = await findClusterByName(context, name);
    const oldNames = { services: options.service ?? [], keepsPodNames: options.podNames === true };
    const hasEnded = cluster.spec.migration === undefined && cluster.status?.migration === undefined;
    if (hasEnded && (oldNames.services.length > 0 || oldNames.keepsPodNames)) {
      await restoreOldNames(checkedApi(context), cluster, oldNames);
      return EXIT.ok;
    }
    let status = migrationStatusOf(cluster);
    if (options.cutOver) {
      status = await cutOver(context, cluster, status, { ...oldNames, isConfirmed: options.yes });
    } else if (options.abort) {
      status = await abortMigration(context, cluster, status);
    }
    printStatus(status, options.output);
    return options.cutOver && status.state !== 'Completed' ? EXIT.failure : EXIT.ok;
  });
}

function migrationStatusOf({ metadata: { name }, spec, status }: EtcdCluster): MigrationStatus {
  if (status?.migration !== undefined) {
    return status.migration;
  }
  throw new PluginError(
    'MIGRATION_MISSING',
    spec.migration === undefined
      ? `${name} has no spec.migration. To prepare a migration, use --plan.`
      : `the operator has not started the migration of ${name}. ${status?.message ?? ''} Run \`kubectl etcd why ${name}\` for details.`,
  );
}

function printStatus(status: MigrationStatus, output: OutputFormat): void {
  const members = (status.sourceMembers ?? []).map(
    (each) => `${each.name}${each.removed ? ' (removed)' : ''}`,
  );
  const lines = [
    `${status.state}: ${status.message}`,
    ...(members.length === 0 ? [] : [`Source members: ${members.join(', ')}`]),
    `Way back: ${status.wayBack}`,
  ];
  printResult(output, status, `${lines.join('\n')}\n`);
}

function printPlan({ checks, steps, manifest }: MigrationPlan, output: OutputFormat): void {
  const marks = { passed: 'ok     ', failed: 'FAILED ', warning: 'warning', unchecked: 'unknown' };
  const lines = [
    ...checks.map(({ about, verdict, message }) => `${marks[verdict]}  ${about}: ${message}`),
    '',
    ...(manifest === undefined ? ['The source cannot be migrated as it is. Nothing was changed.'] : []),
    ...steps.flatMap(({ title, commands }, index) => [
      `${index + 1}. ${title}`,
      ...commands.map((each) => `     ${each}`),
      '',
    ]),
  ];
  (output === 'text' ? process.stdout : process.stderr).write(`${lines.join('\n')}\n`);
  if (manifest !== undefined) {
    printResult(output, manifest, `# migration.yaml\n${resultText('yaml', manifest, '')}`);
  }
}
