import { Command } from 'commander';
import manifest from '../../../package.json' with { type: 'json' };
import { errorText } from '../error-text.ts';
import { EXIT } from './exit-code.ts';
import { exitOnUsageErrors } from './usage-errors.ts';

/** The version from `package.json`. A bundle includes no other field of that file. */
export const VERSION: string = manifest.version;

/** Runs the command that the process arguments select from `commands`. */
export function runCommandLine(description: string, commands: readonly Command[]): void {
  const program = new Command('quorate').description(description).version(VERSION);
  for (const command of commands) {
    program.addCommand(command);
  }
  runCommand(program);
}

/** Runs a program that consists of one command, with or without subcommands. */
export function runCommand(program: Command): void {
  exitOnUsageErrors(program);
  program.parseAsync().catch(failWith);
}

/** Handles an error that no command caught: prints one line and sets a failing exit code. */
function failWith(error: unknown): void {
  process.stderr.write(`quorate: ${errorText(error)}\n`);
  process.exitCode = EXIT.failure;
}
