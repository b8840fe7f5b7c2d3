/** Implements `kubectl etcd shell`. */
import { createInterface } from 'node:readline';
import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { findClusterByName } from '../inspect/find-clusters.ts';
import { type Etcdctl, openEtcdctl } from '../operations/etcdctl.ts';
import { splitWords } from '../operations/split-words.ts';
import { withAccess } from './run-with-kubernetes-connection.ts';

export function runShell(name: string, words: readonly string[], command: Command): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const etcdctl = await showProgressIfSlow(`Connecting to ${name}`, async () =>
      openEtcdctl(access, await findClusterByName(access, name, signal), signal),
    );
    return words.length > 0 ? etcdctl.run(words, 'inherit', signal) : readCommands(name, etcdctl, signal);
  });
}

/** Runs one command for each line of stdin, and returns the exit code of the last command that failed. */
async function readCommands(name: string, etcdctl: Etcdctl, signal: AbortSignal): Promise<number> {
  const isTerminal = process.stdin.isTTY === true;
  const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: isTerminal });
  lines.setPrompt(`etcdctl ${name}> `);
  const prompt = (): void => (isTerminal ? lines.prompt() : undefined);
  let code: number = EXIT.ok;
  prompt();
  for await (const line of lines) {
    const words = splitWords(line);
    if (words[0] === 'exit' || words[0] === 'quit') {
      break;
    }
    if (words.length > 0) {
      // Users often type the program name out of habit.
      code = (await etcdctl.run(words[0] === 'etcdctl' ? words.slice(1) : words, 'ignore', signal)) || code;
    }
    prompt();
  }
  lines.close();
  return code;
}
