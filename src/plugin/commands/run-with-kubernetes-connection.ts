/** The setup, the confirmation prompt and the error handling that all commands share. */

import { createInterface } from 'node:readline/promises';
import type { Command } from 'commander';
import type { CommandPrefixes } from '../../resources/diagnosis/patch-command.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { pathOf } from '../../runtime/cli/usage-errors.ts';
import { errorText } from '../../runtime/error-text.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import type { CommandContext } from '../checked-api.ts';
import { type ConnectOptions, connectToKubernetes } from '../connect-to-kubernetes.ts';
import { PluginError } from '../plugin-error.ts';

export type OutputArguments = { readonly output: OutputFormat };

/** Connects to the API server, runs `work`, and returns the exit code. An error is printed as one line. */
export function runWithKubernetesConnection(
  command: Command,
  work: (context: CommandContext) => Promise<number>,
): Promise<number> {
  return runInterruptibly(command, async (signal) => {
    const access = await connectToKubernetes(command.optsWithGlobals<ConnectOptions>());
    try {
      return await work({ ...access, signal });
    } finally {
      await access.close();
    }
  });
}

/** Does the same for a command that needs no Kubernetes. */
export function runInterruptibly(
  command: Command,
  work: (signal: AbortSignal) => Promise<number>,
): Promise<number> {
  return abortOnInterrupt((signal) =>
    work(signal).catch((error: unknown) => {
      if (signal.aborted) {
        return EXIT.failure;
      }
      process.stderr.write(`${pathOf(command)}: ${errorText(error)}\n`);
      return error instanceof PluginError && error.code === 'KUBECONFIG_UNUSABLE' ? EXIT.usage : EXIT.failure;
    }),
  );
}

/**
 * Returns the prefixes for suggested commands, with the flags that select the same server and namespace as `command`.
 */
export function commandPrefixesOf(command: Command): CommandPrefixes {
  const { namespace, context, kubeconfig } = command.optsWithGlobals<ConnectOptions>();
  const flags = [
    ...(kubeconfig === undefined ? [] : ['--kubeconfig', kubeconfig]),
    ...(context === undefined ? [] : ['--context', context]),
    ...(namespace === undefined ? [] : ['-n', namespace]),
  ];
  const program = pathOf(command.parent ?? command);
  return { program: [program, ...flags].join(' '), kubectl: ['kubectl', ...flags].join(' ') };
}

/**
 * Asks the user to confirm by typing `word`. The prompt goes to stderr, so that stdout contains only results.
 *
 * @throws PluginError CONFIRMATION_MISSING if stdin is not a terminal, or the answer does not match
 */
export async function confirm(question: string, word: string, signal: AbortSignal): Promise<void> {
  if (process.stdin.isTTY !== true) {
    throw new PluginError(
      'CONFIRMATION_MISSING',
      'cannot ask for confirmation, because stdin is not a terminal. Review the plan above, then run the command again with --yes.',
    );
  }
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await lines.question(`${question} Type ${word} to continue: `, { signal });
    if (answer.trim() !== word) {
      throw new PluginError('CONFIRMATION_MISSING', 'not confirmed; nothing was changed.');
    }
  } finally {
    lines.close();
  }
}
