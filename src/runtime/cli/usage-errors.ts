import type { Command } from 'commander';
import { EXIT } from './exit-code.ts';

/**
 * Makes `command` and its subcommands print one line and exit with 2 on a usage error; commander's default is 1. A
 * request for help is not an error.
 */
export function exitOnUsageErrors(command: Command): Command {
  command.exitOverride(({ exitCode, code }) =>
    process.exit(exitCode === 0 || code === 'commander.helpDisplayed' ? EXIT.ok : EXIT.usage),
  );
  command.configureOutput({ outputError: (text, write) => write(oneLine(command, text)) });
  for (const each of command.commands) {
    exitOnUsageErrors(each);
  }
  return command;
}

/**
 * Joins commander's message into one line. It starts with `error:` and may have a spelling suggestion on a second line.
 */
function oneLine(command: Command, text: string): string {
  const clause = text
    .replace(/^error: /, '')
    .replaceAll(/\s*\n\s*/g, ' ')
    .trim();
  return `${pathOf(command)}: ${clause}\n`;
}

/** Returns the full name of a command, such as `quorate demo`. */
export function pathOf(command: Command): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
}
