/** Implements `kubectl etcd support-bundle`. */
import { writeFile } from 'node:fs/promises';
import type { Command } from 'commander';
import { VERSION } from '../../runtime/cli/command-line.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { resultText } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { examineCluster } from '../inspect/collect-doctor-data.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';
import { supportBundle } from '../output/support-bundle.ts';
import { commandPrefixesOf, withAccess } from './run-with-kubernetes-connection.ts';

export type SupportBundleArguments = { readonly file?: string };

export function runSupportBundle(
  name: string,
  { file }: SupportBundleArguments,
  command: Command,
): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const observation = await showProgressIfSlow(`Inspecting ${name}`, () =>
      examineCluster(access, name, signal),
    );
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
