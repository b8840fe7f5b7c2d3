/** Runs the commands that `kubectl etcd migrate --plan` prints, as a user who copies them does. */

import { runCommands } from './manual-page.ts';
import type { Testbed } from './testbed.ts';

/** The indentation of a command below its step. */
const COMMAND = /^ {5}kubectl /;

/** Runs the commands in the output of the plan that come before the cutover. The migration is then paused. */
export async function runPlanUntilPaused(testbed: Testbed, output: readonly string[]): Promise<void> {
  for (const command of output.filter((line) => COMMAND.test(line) && !line.includes('--cut-over'))) {
    await runCommands(testbed, command);
  }
}

/** Runs the commands that come before the manifest is applied. */
export async function runPlanPreparations(testbed: Testbed, output: readonly string[]): Promise<void> {
  const commands = output.filter((line) => COMMAND.test(line));
  const preparations = commands.slice(
    0,
    commands.findIndex((line) => line.includes('apply -f migration.yaml')),
  );
  await runCommands(testbed, preparations.join('\n'));
}
