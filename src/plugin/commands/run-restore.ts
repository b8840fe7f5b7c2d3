/** Implements `kubectl etcd restore`. */

import { readFile } from 'node:fs/promises';
import type { Command } from 'commander';
import { ETCD_CLUSTER, ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { valueAt } from '../../api/validation/value-at-field-path.ts';
import { describeReusedName } from '../../resources/backup/one-off-backup.ts';
import { SECRET } from '../../resources/kubernetes-resource-kinds.ts';
import { readRestore } from '../../resources/read/parse-restore-resource.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { pathOf } from '../../runtime/cli/usage-errors.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { parseYaml, printResult } from '../../runtime/terminal/print-result.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi, explainFailure, requirePermission } from '../checked-api.ts';
import { findBackups, findClusterByName, findClusters } from '../inspect/find-clusters.ts';
import { POD_EXEC } from '../kubectl.ts';
import { chooseSource } from '../operations/choose-backup.ts';
import { followRestore } from '../operations/follow-progress.ts';
import type { FromStoreOptions } from '../operations/plan-restore-from-store.ts';
import type { RestoreOrigin, Source } from '../operations/restore-plan.ts';
import { planNewCluster, planRepetition, planRestore, type RestorePlan } from '../operations/restore-plan.ts';
import { identifyFile, uploadSnapshot } from '../operations/upload-snapshot.ts';
import { storesOf } from '../output/format-backup-list.ts';
import { shellWordOf } from '../output/shell-word.ts';
import { PluginError } from '../plugin-error.ts';
import { commandPrefixesOf, confirm, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

export type RestoreArguments = Omit<
  FromStoreOptions,
  'from' | 'overrides' | 'template' | 'pointInTime' | 'command'
> & {
  readonly from?: string;
  readonly overrides?: string;
  readonly like?: string;
  readonly newest?: boolean;
  readonly time?: string;
  readonly revision?: number;
  readonly fromFile?: string;
  readonly skipHashCheck?: boolean;
  readonly template?: string;
  readonly new: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly wait: boolean;
  readonly output: OutputFormat;
};

export function runRestore(name: string, options: RestoreArguments, command: Command): Promise<number> {
  if (options.template !== undefined && !options.new) {
    command.error('--template applies only to a new cluster; add --new', { exitCode: EXIT.usage });
  }

  return runWithKubernetesConnection(command, async (context) => {
    const { kubectl } = commandPrefixesOf(command);
    const { manifest, effects, secret, clusterTemplate } = withHashOption(
      await planOf(context, name, requestOf(options, command), kubectl),
      options,
    );
    if (options.fromFile !== undefined) {
      await requirePermission(context, 'create', POD_EXEC);
    }

    await requirePermission(context, 'create', ETCD_RESTORE);
    const { clusterOverrides: _, ...others } = manifest.spec;
    const spec = clusterTemplate === undefined ? manifest.spec : { ...others, clusterTemplate };
    await checkedApi(context).dryRunCreate(ETCD_RESTORE, { ...manifest, spec });
    if (options.dryRun) {
      printPlan({ manifest, effects, secret }, options.output);
      return EXIT.ok;
    }

    process.stderr.write(`${effects.join('\n')}\n`);
    if (!options.yes && !manifest.spec.dryRun) {
      await confirm(
        manifest.spec.restoreType === 'Replace'
          ? 'This replaces the current data.'
          : 'This creates a cluster.',
        name,
        context.signal,
      );
    }

    const stored = secret && (await context.api.create(SECRET, secret, context.signal));
    if (stored !== undefined && stored.kind !== 'done' && stored.kind !== 'conflict') {
      throw await explainFailure(context, { verb: 'create', type: SECRET }, stored);
    }
    return startRestore(context, manifest, options, kubectl);
  });
}

/** A flag that is appended to this command replaces the same flag in it. */
function typedCommandOf(command: Command): string {
  return [pathOf(command.parent ?? command), ...process.argv.slice(2).map(shellWordOf)].join(' ');
}

function printPlan({ manifest, effects, secret }: RestorePlan, output: OutputFormat): void {
  const next =
    'The API server would accept this EtcdRestore. To restore, run the same command without --dry-run.';
  if (secret !== undefined && output !== 'text') {
    process.stderr.write(
      `The manifest refers to the Secret ${secret.metadata.name}, which a dry run does not create. For Git, name your own Secrets with --credentials-secret and --key-secret.\n`,
    );
  }
  printResult(output, manifest, `${[...effects, '', next].join('\n')}\n`);
}

async function startRestore(
  context: CommandContext,
  manifest: RestorePlan['manifest'],
  options: RestoreArguments,
  kubectl: string,
): Promise<number> {
  const created = await checkedApi(context).create(ETCD_RESTORE, { ...manifest });
  const restore = manifest.metadata.name;
  process.stderr.write(
    `Created EtcdRestore ${restore}. To cancel it: ${kubectl} delete etcdrestore ${restore}\n`,
  );
  if (options.output !== 'text') {
    printResult(options.output, created, '');
  }
  if (options.fromFile !== undefined) {
    await uploadSnapshot(context, restore, options.fromFile);
  }
  return options.wait
    ? followRestore(context, restore, options.output === 'text' ? process.stdout : process.stderr)
    : EXIT.ok;
}

type Request = RestoreArguments & { readonly command: string; readonly pointInTime: PointInTime | undefined };

export function requestOf(options: RestoreArguments, command: Command): Request {
  const { time, revision } = options;
  const pointInTime = time === undefined ? (revision === undefined ? undefined : { revision }) : { time };
  return { ...options, pointInTime, command: typedCommandOf(command) };
}

async function planOf(
  context: CommandContext,
  name: string,
  options: Request,
  kubectl: string,
): Promise<RestorePlan> {
  const sourceOf = async (): Promise<RestoreOrigin> =>
    options.fromFile === undefined
      ? findSource(context, name, options, kubectl)
      : { file: options.fromFile, upload: await identifyFile(options.fromFile, context.signal) };

  if (options.like !== undefined) {
    return planLike(context, name, { ...options, like: options.like }, kubectl);
  }
  if (!options.new) {
    const { cluster } = await findClusterByName(context, name);
    return planRestore(cluster, await sourceOf(), Date.now(), options.takeOver);
  }

  const clusters = (await findClusters(context, context.namespace)).map(({ cluster }) => cluster);
  if (clusters.some(({ metadata }) => metadata.name === name) && !options.rehearse) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `the EtcdCluster ${name} already exists. Choose another name, or ${options.from === undefined ? 'omit --new to replace its data' : 'delete it first'}.`,
    );
  }
  if (options.from !== undefined) {
    return planFromStore(context, name, { ...options, from: options.from });
  }

  const source = await sourceOf();
  const template = options.template === undefined ? undefined : await readTemplate(options.template);
  const original = clusters.find(
    ({ metadata }) => 'backup' in source && metadata.name === source.backup.spec.clusterName,
  );
  return planNewCluster(
    { name, namespace: context.namespace },
    { template, original, takeOver: options.takeOver },
    source,
    Date.now(),
  );
}

export async function findSource(
  context: CommandContext,
  name: string,
  options: Request,
  kubectl: string,
): Promise<Source> {
  const { pointInTime, history, newest } = options;
  const backups = await findBackups(context);
  const hint = `. To list the backups, run \`${kubectl} get etcdbackup\`.`;
  const source = chooseSource(backups, name, options.backup, hint);
  const { spec, status, schedule } = source.backup;

  const ambiguity = source.path === undefined && describeReusedName(source.backup, newest, options.command);
  if (ambiguity) {
    throw new PluginError('REQUEST_REFUSED', ambiguity);
  }

  const [listed] = storesOf(
    backups.filter(
      (each) =>
        each.spec.clusterName === spec.clusterName &&
        each.status.catalog?.location === status.catalog?.location &&
        each.spec.local?.claimName === spec.local?.claimName,
    ),
  );
  const { storedSpec } = (backups.find((each) => each.name === schedule) ?? source.backup).status;
  const hasStoredSpec = storedSpec !== undefined && storedSpec.error === undefined;
  return { ...source, pointInTime, history, newest, hasStoredSpec, histories: listed?.histories };
}

async function planLike(
  context: CommandContext,
  name: string,
  options: Request & { readonly like: string },
  kubectl: string,
): Promise<RestorePlan> {
  const { namespace } = context;
  const { like, backup, history, newest, pointInTime } = options;
  const found = await checkedApi(context).find(ETCD_RESTORE, { namespace, name: like });
  const earlier = found && readRestore(found);
  if (earlier?.spec.clusterName !== name || (earlier.spec.backupName ?? earlier.spec.source) === undefined) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `there is no EtcdRestore "${like}" that restores a backup into ${name}. To list the restores, run \`${kubectl} get etcdrestore\`.`,
    );
  }
  if (earlier.spec.keys !== undefined) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `the EtcdRestore "${like}" restores keys. To repeat it, use --prefix instead of --like.`,
    );
  }
  const changes = {
    ...(backup && { source: await findSource(context, name, options, kubectl) }),
    ...(history && { history }),
    ...(newest && { newest }),
    ...(pointInTime && { pointInTime }),
  };
  return planRepetition({ name, namespace }, earlier, changes, Date.now());
}

async function planFromStore(
  context: CommandContext,
  name: string,
  options: Request & { readonly from: string },
): Promise<RestorePlan> {
  const overrides =
    options.overrides === undefined
      ? undefined
      : await Promise.resolve(options.overrides)
          .then(parseYaml)
          .catch(() => '');
  if (overrides !== undefined && Object.getPrototypeOf(overrides ?? '') !== Object.prototype) {
    throw new PluginError(
      'REQUEST_REFUSED',
      "--overrides must be a map in YAML or JSON, such as '{size: 5}'.",
    );
  }
  const template =
    options.template === undefined ? undefined : ((await readTemplate(options.template)).spec ?? {});
  // The storage libraries are loaded only here, so that they do not slow down other commands.
  const { planRestoreFromStore } = await import('../operations/plan-restore-from-store.ts');
  return planRestoreFromStore(context, name, {
    ...options,
    overrides: overrides as PassThrough | undefined,
    template,
  });
}

function withHashOption(plan: RestorePlan, { skipHashCheck }: RestoreArguments): RestorePlan {
  const { manifest } = plan;
  return skipHashCheck === true
    ? { ...plan, manifest: { ...manifest, spec: { ...manifest.spec, skipHashCheck } } }
    : plan;
}

/** Reads an EtcdCluster from a file. The API server validates its spec. */
async function readTemplate(path: string): Promise<EtcdCluster> {
  const object = await readFile(path, 'utf8')
    .then(parseYaml)
    .catch((error: unknown) => {
      throw new PluginError('FILE_UNUSABLE', `cannot read the template ${path}: ${errorText(error)}.`);
    });
  if (valueAt(object, 'kind') !== ETCD_CLUSTER.kind) {
    throw new PluginError('FILE_UNUSABLE', `the template ${path} must contain one EtcdCluster.`);
  }
  return { ...(object as EtcdCluster), metadata: { name: path } };
}
