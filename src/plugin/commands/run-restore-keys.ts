/** Implements `kubectl etcd restore --prefix`. */

import type { Command } from 'commander';
import type { KeysResult, RestoreKeys } from '../../api/types/etcd-restore.ts';
import { escapeKey } from '../../model/escape-key.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import type { CommandContext } from '../checked-api.ts';
import {
  type KeysReport,
  type KeysRestore,
  keysRestoreOfCluster,
  keysRestoreOfRelease,
} from '../operations/restore-keys.ts';
import { PluginError } from '../plugin-error.ts';
import { findClusterOrRelease } from '../release/find-releases.ts';
import { findSource, type RestoreArguments, requestOf } from './run-restore.ts';
import { commandPrefixesOf, confirm, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

type KeysArguments = RestoreArguments & RestoreKeys;

export function runRestoreKeys(name: string, options: KeysArguments, command: Command): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const restore = await prepareRestore(context, name, options, command);
    const progress = createProgressLine(process.stderr);
    const preview = await restore(undefined, progress.show).finally(progress.end);

    const { created, overwritten, deleted } = preview.keys;
    const text = formatPreview(preview, options);
    if (options.dryRun || created + overwritten + deleted === 0) {
      printResult(options.output, { dryRun: options.dryRun, ...preview }, text);
      return EXIT.ok;
    }

    process.stderr.write(text);
    if (!options.yes) {
      await confirm('The keys are written one by one, and get new revisions.', name, context.signal);
    }
    const result = await restore(preview, progress.show).finally(progress.end);
    printResult(options.output, { dryRun: false, ...result }, `${result.message}\n`);
    return EXIT.ok;
  });
}

async function prepareRestore(
  context: CommandContext,
  name: string,
  options: KeysArguments,
  command: Command,
): Promise<KeysRestore> {
  const { prefix, backup = '', time = '', history = '', revision } = options;
  const keys = {
    prefix,
    ...(options.overwrite && { overwrite: true }),
    ...(options.delete && { delete: true }),
  };
  const { cluster, release } = await findClusterOrRelease(context, name);
  if (release === undefined) {
    const source = await findSource(
      context,
      name,
      requestOf(options, command),
      commandPrefixesOf(command).kubectl,
    );
    return keysRestoreOfCluster(context, cluster, source, keys);
  }

  const isOneBackup = backup !== '' && !backup.endsWith('/');
  if (options.newest || (isOneBackup && (time !== '' || revision !== undefined))) {
    throw new PluginError(
      'REQUEST_REFUSED',
      'for a release, --backup is a path in the backup store. --time and --revision need a directory, which ends with a slash, and --newest does not apply.',
    );
  }
  if (time !== '' && !isTimestamp(time)) {
    throw new PluginError(
      'REQUEST_REFUSED',
      '--time must have a date, a time and a zone, such as 2026-03-01T12:00:00Z.',
    );
  }
  return keysRestoreOfRelease(context, name, { path: backup, time, history, revision }, keys);
}

/** `Date.parse` accepts February 30. */
function isTimestamp(text: string): boolean {
  const [, day] = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d:[\d.]+(?:Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  return day !== undefined && !Number.isNaN(Date.parse(text)) && new Date(day).toISOString().startsWith(day);
}

function formatPreview({ keys, message }: KeysReport, options: KeysArguments): string {
  const actions = {
    missing: 're-create',
    changed: options.overwrite ? 'overwrite' : 'keep (see --overwrite)',
    new: options.delete ? 'delete' : 'keep (see --delete)',
  };
  const rows = (['missing', 'changed', 'new'] as const).flatMap((kind) => {
    const { count, examples } = keys[kind];
    const [first = '', ...others] = count > examples.length ? [...examples, '…'] : examples;
    return [
      [kind, String(count), count === 0 ? '' : actions[kind], first],
      ...others.map((key) => ['', '', '', key]),
    ];
  });
  const table = plainTable(
    ['STATE', 'KEYS', 'ACTION', 'EXAMPLES'],
    [...rows, ['unchanged', String(keys.unchanged), '', '']],
  );
  return `${[`Keys with the prefix ${escapeKey(Buffer.from(options.prefix))}:`, table, message, ...hintOf(keys, options)].join('\n\n')}\n`;
}

function hintOf(
  { missing, changed, overwritten, deleted }: KeysResult,
  { time, revision }: KeysArguments,
): readonly string[] {
  if (overwritten + deleted > 0) {
    return ['The cluster is backed up before keys are overwritten or deleted.'];
  }
  return missing.count + changed.count === 0 && (time ?? revision) === undefined
    ? [
        'The newest backup may already contain the mistake. To select an earlier point, use --time or --revision.',
      ]
    : [];
}
