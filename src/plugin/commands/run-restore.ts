/** Implements `kubectl etcd restore`. */
import type { Command } from 'commander';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { explainFailure } from '../explain-failure.ts';
import { findBackups } from '../inspect/find-backups.ts';
import { findClusterByName, findClusters } from '../inspect/find-clusters.ts';
import { chooseSource } from '../operations/resolve-backup-option.ts';
import { planNewCluster, planRestore, type RestorePlan } from '../operations/restore-plan.ts';
import { followRestore } from '../operations/show-restore-progress.ts';
import { CtlError } from '../plugin-error.ts';
import { requirePermission } from '../require-permission.ts';
import { confirm } from './confirm.ts';
import { commandPrefixesOf, withAccess } from './run-with-kubernetes-connection.ts';

export type RestoreArguments = {
  readonly backup?: string;
  readonly time?: string;
  readonly revision?: number;
  readonly history?: string;
  readonly new: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly wait: boolean;
  readonly output: OutputFormat;
};

export function runRestore(name: string, options: RestoreArguments, command: Command): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const { kubectl } = commandPrefixesOf(command);
    const { manifest, effects } = await planOf(access, name, options, kubectl, signal);
    const request = { verb: 'create', type: ETCD_RESTORE } as const;
    await requirePermission(
      access,
      { verb: 'create', group: 'etcd.etcd.io', resource: 'etcdrestores' },
      signal,
    );
    const dryRun = await access.api.dryRunCreate(ETCD_RESTORE, { ...manifest }, signal);
    if (dryRun.kind !== 'done') {
      throw await explainFailure(access, request, dryRun, signal);
    }
    if (options.dryRun) {
      const next =
        'The API server would accept this EtcdRestore. To restore, run the same command without --dry-run.';
      printResult(options.output, manifest, `${[...effects, '', next].join('\n')}\n`);
      return EXIT.ok;
    }
    process.stderr.write(`${effects.join('\n')}\n`);
    if (!options.yes) {
      await confirm(
        options.new ? 'This creates a cluster.' : 'This replaces the current data.',
        name,
        signal,
      );
    }
    const created = await access.api.create(ETCD_RESTORE, { ...manifest }, signal);
    if (created.kind !== 'done') {
      throw await explainFailure(access, request, created, signal);
    }
    const restore = manifest.metadata.name;
    process.stderr.write(
      `Created EtcdRestore ${restore}. To cancel it: ${kubectl} delete etcdrestore ${restore}\n`,
    );
    if (options.output !== 'text') {
      printResult(options.output, created.value, '');
    }
    return options.wait
      ? followRestore(access, restore, signal, options.output === 'text' ? process.stdout : process.stderr)
      : EXIT.ok;
  });
}

async function planOf(
  access: Access,
  name: string,
  options: RestoreArguments,
  kubectl: string,
  signal: AbortSignal,
): Promise<RestorePlan> {
  const { time, revision } = options;
  const pointInTime = time === undefined ? (revision === undefined ? undefined : { revision }) : { time };
  const hint = `. To list the backups, run \`${kubectl} get etcdbackup\`.`;
  const sourceOf = async () => ({
    ...chooseSource(await findBackups(access, signal), name, options.backup, hint),
    pointInTime,
    history: options.history,
  });
  if (!options.new) {
    const { cluster } = await findClusterByName(access, name, signal);
    return planRestore(cluster, await sourceOf(), Date.now());
  }
  const clusters = (await findClusters(access, access.namespace, signal)).map(({ cluster }) => cluster);
  if (clusters.some(({ metadata }) => metadata.name === name)) {
    throw new CtlError(
      'REQUEST_REFUSED',
      `the EtcdCluster ${name} already exists. Choose another name, or omit --new to replace its data.`,
    );
  }
  const source = await sourceOf();
  const original = clusters.find(({ metadata }) => metadata.name === source.backup.spec.clusterName);
  return planNewCluster({ name, namespace: access.namespace }, original, source, Date.now());
}
