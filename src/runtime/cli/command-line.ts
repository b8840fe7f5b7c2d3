import { Command } from 'commander';
import manifest from '../../../package.json' with { type: 'json' };
import { failWith } from './fail-with.ts';
import { exitOnUsageErrors } from './usage-errors.ts';

/** The one of `package.json`, of which a bundle gets no more. */
export const VERSION: string = manifest.version;

/** Runs the one of `commands` that the arguments of this process name. */
export function runCommandLine(description: string, commands: readonly Command[]): void {
  const program = new Command('quorate').description(description).version(VERSION);
  for (const command of commands) {
    program.addCommand(command);
  }
  runCommand(program);
}

/** Runs a program that is one command, with or without others below it. */
export function runCommand(program: Command): void {
  exitOnUsageErrors(program);
  program.parseAsync().catch(failWith);
}
