/** Implements `kubectl etcd shell`, `move-leader` and `defrag`, the commands that run etcdctl. */

import { createInterface } from 'node:readline';
import type { Command } from 'commander';
import type { DefragCandidate } from '../../model/plan-defrag.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { resolveMemberName } from '../inspect/resolve-names.ts';
import { defragment, queryVoterStatuses } from '../operations/defragment.ts';
import { type Etcdctl, openEtcdctl } from '../operations/etcdctl.ts';
import { splitWords } from '../operations/split-words.ts';
import { bytesText } from '../output/status-table.ts';
import { PluginError } from '../plugin-error.ts';
import { findClusterOrRelease } from '../release/find-releases.ts';
import { type OutputArguments, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

export function runShell(
  name: string,
  words: readonly string[],
  _options: object,
  command: Command,
): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const etcdctl = await showProgressIfSlow(`Connecting to ${name}`, async () =>
      openEtcdctl(context, await findClusterOrRelease(context, name)),
    );
    return words.length > 0 ? etcdctl.run(words, 'inherit') : readCommands(name, etcdctl);
  });
}

/** Runs one command for each line of stdin, and returns the exit code of the last command that failed. */
async function readCommands(name: string, etcdctl: Etcdctl): Promise<number> {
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
      code = (await etcdctl.run(words[0] === 'etcdctl' ? words.slice(1) : words, 'ignore')) || code;
    }
    prompt();
  }
  lines.close();
  return code;
}

export function runMoveLeader(
  name: string,
  member: string | undefined,
  _options: object,
  command: Command,
): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const text = await showProgressIfSlow(`Transferring leadership in ${name}`, async () => {
      const inspected = await findClusterOrRelease(context, name);
      const requested = member === undefined ? undefined : resolveMemberName(inspected, member);
      const etcdctl = await openEtcdctl(context, inspected);
      const voters = await queryVoterStatuses(etcdctl, inspected, context.signal);

      const leader = voters.find(({ member: each, status }) => status?.leaderId === each.id);
      const target = successorOf(voters, leader, requested);
      if (leader === undefined || target === undefined) {
        const why =
          leader === undefined
            ? 'the cluster has no leader'
            : `${requested ?? 'every other member'} is not responding or is not a voter`;
        throw new PluginError(
          'CLUSTER_NOT_WHOLE',
          `cannot transfer leadership in ${name}, because ${why}. Run \`kubectl etcd why ${name}\` for details.`,
        );
      }
      if (target === leader) {
        return `${leader.member.name} is already the leader.`;
      }

      await etcdctl.capture(['move-leader', target.member.id], leader.member.clientUrls);
      return `Transferred leadership from ${leader.member.name} to ${target.member.name}.`;
    });

    process.stdout.write(`${text}\n`);
    return EXIT.ok;
  });
}

function successorOf(
  voters: readonly DefragCandidate[],
  leader: DefragCandidate | undefined,
  requested: string | undefined,
): DefragCandidate | undefined {
  const responding = voters.filter(({ status }) => status !== undefined);
  if (requested !== undefined) {
    return responding.find(({ member }) => member.name === requested);
  }
  const appliedOf = ({ status }: DefragCandidate): bigint => status?.raftAppliedIndex ?? 0n;
  return responding
    .filter((voter) => voter !== leader)
    .reduce<DefragCandidate | undefined>(
      (best, each) => (best === undefined || appliedOf(each) > appliedOf(best) ? each : best),
      undefined,
    );
}

export function runDefrag(name: string, { output }: OutputArguments, command: Command): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const inspected = await findClusterOrRelease(context, name);
    const etcdctl = await openEtcdctl(context, inspected);
    const progress = createProgressLine(process.stderr);
    try {
      const members = await defragment(
        etcdctl,
        inspected,
        (text) => progress.show(`${text} …`),
        context.signal,
      );
      progress.end();
      const rows = members.map((each) => [
        each.member,
        bytesText(each.beforeBytes),
        bytesText(each.afterBytes),
      ]);
      printResult(output, { members }, `${plainTable(['MEMBER', 'BEFORE', 'AFTER'], rows)}\n`);
      return EXIT.ok;
    } finally {
      progress.end();
    }
  });
}
