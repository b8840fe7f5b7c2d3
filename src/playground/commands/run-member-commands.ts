/** The implementation of `quorate scale`, `kill`, `wipe` and `form`, which send one command to the supervisor. */

import type { Command } from 'commander';
import * as v from 'valibot';
import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { ORDINAL_MAX, ordinalOfPodName, podNameOf } from '../../model/member-names-and-urls.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { chooseMember } from '../demo/choose-member.ts';
import type { MemberSelector } from '../demo/demo-steps.ts';
import { createRandom } from '../demo/random.ts';
import { randomSeed } from '../local/allocate-address-block.ts';
import type { ContainerName } from '../local/cluster-paths-and-addresses.ts';
import type { MemberSnapshot } from '../local/cluster-snapshot.ts';
import { fetchSnapshot, sendCommand } from '../local/control-client.ts';
import { KILL_SIGNALS } from '../local/control-protocol.ts';
import { LocalClusterError, unknownMemberError } from '../local/local-cluster-error.ts';
import { type ClusterArguments, stateFlagOf, stateFolderOf } from './state-folder.ts';
import { waitForMembers } from './wait-for-members.ts';

export type ScaleArguments = ClusterArguments & { readonly wait: boolean };

/**
 * Implements `quorate scale` and returns the exit code.
 * @throws LocalClusterError the same errors as `sendCommand`
 */
export function runScale(replicas: number, options: ScaleArguments): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return abortOnInterrupt(async (signal) => {
    const before = await fetchSnapshot(folder, signal);
    const startedMs = performance.now();
    await sendCommand(folder, { command: 'scale', replicas }, signal);
    const result = { replicasBefore: before.replicas, replicas };
    if (!options.wait) {
      printResult(
        options.output,
        result,
        `Changed the desired size from ${before.replicas} to ${replicas}.\n`,
      );
      return EXIT.ok;
    }
    const status = await waitForMembers(folder, stateFlagOf(options.state), signal);
    if ('timedOut' in status) {
      process.stderr.write(`quorate scale: ${status.timedOut}\n`);
      return EXIT.failure;
    }
    const seconds = Math.round(performance.now() - startedMs) / 1000;
    const text = `Scaled from ${before.replicas} to ${replicas} in ${seconds.toFixed(1)} s.\n`;
    printResult(options.output, { ...result, seconds, status }, text);
    return EXIT.ok;
  });
}

export type KillArguments = ClusterArguments & { readonly signal: string };

const answerSchema = v.object({ pid: v.number() });

/**
 * Implements `quorate kill` and returns the exit code.
 * @throws LocalClusterError `ORDINAL_INVALID` and the errors of `sendCommand`
 */
export function runKill(
  member: string,
  container: ContainerName,
  options: KillArguments,
  command: Command,
): Promise<number> {
  checkMemberArgument(member, command);
  const folder = stateFolderOf(options.state, process.env);
  const signalName = KILL_SIGNALS.find((name) => name === `SIG${options.signal}`) ?? 'SIGKILL';
  return abortOnInterrupt(async (signal) => {
    const { ordinal, name } = await resolveMemberArgument(member, folder, signal);
    const answer = v.safeParse(
      answerSchema,
      await sendCommand(folder, { command: 'kill', ordinal, container, signal: signalName }, signal),
    );
    if (!answer.success) {
      throw new LocalClusterError(
        'CONTROL_FAILED',
        `the supervisor of the cluster in ${folder} did not report which process it signaled`,
      );
    }
    const { pid } = answer.output;
    const text = `${name}: sent ${signalName} to ${container} (process ${pid})\n`;
    printResult(options.output, { name, ordinal, container, signal: signalName, pid }, text);
    return EXIT.ok;
  });
}

/**
 * Implements `quorate wipe` and returns the exit code.
 * @throws LocalClusterError `ORDINAL_INVALID` and the errors of `sendCommand`
 */
export function runWipe(member: string, options: ClusterArguments, command: Command): Promise<number> {
  checkMemberArgument(member, command);
  const folder = stateFolderOf(options.state, process.env);
  return abortOnInterrupt(async (signal) => {
    const { ordinal, name, volume } = await resolveMemberArgument(member, folder, signal);
    await sendCommand(folder, { command: 'wipe', ordinal }, signal);
    printResult(options.output, { name, ordinal, volume }, `${name}: wiped the volume ${volume}\n`);
    return EXIT.ok;
  });
}

export type FormArguments = ClusterArguments & { readonly without: readonly string[] };

/**
 * Implements `quorate form` and returns the exit code.
 * @throws LocalClusterError the same errors as `sendCommand`
 */
export function runForm(options: FormArguments, command: Command): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return abortOnInterrupt(async (signal) => {
    const { name } = await fetchSnapshot(folder, signal);
    const ordinals = options.without.map((member) => parseAbsentMember(member, name, command));
    await sendCommand(folder, { command: 'form', without: ordinals }, signal);
    const without = ordinals.map((ordinal) => podNameOf(name, ordinal));
    const text = `The cluster can now form without waiting for ${without.join(', ')}. If the cluster has already formed, nothing changes.\n`;
    printResult(options.output, { without }, text);
    return EXIT.ok;
  });
}

function parseAbsentMember(member: string, cluster: string, command: Command): number {
  const ordinal = ordinalOfPodName(cluster, /^[0-9]$/.test(member) ? `${cluster}-${member}` : member);
  return (
    ordinal ??
    command.error(
      `"${member}" is not a valid member; specify an ordinal from 0 to ${ORDINAL_MAX}, or a name such as ${cluster}-2.`,
    )
  );
}

/**
 * Returns the member that `text` currently refers to: `leader`, `follower`, an ordinal, or a name such as `demo-2`.
 * @throws LocalClusterError `ORDINAL_INVALID` if there is no such member
 */
async function resolveMemberArgument(
  text: string,
  folder: string,
  signal: AbortSignal,
): Promise<MemberSnapshot> {
  const { members } = await fetchSnapshot(folder, signal);
  const ordinal =
    text === 'leader' || text === 'follower' ? await ordinalOfRole(text, members, signal) : Number(text);
  const member = members.find((each) => each.ordinal === ordinal || each.name === text);
  if (member === undefined) {
    throw unknownMemberError(
      text,
      members.map((each) => each.name),
    );
  }
  return member;
}

async function ordinalOfRole(
  role: MemberSelector,
  members: readonly MemberSnapshot[],
  signal: AbortSignal,
): Promise<number> {
  const clients = createEtcd3Clients();
  try {
    const maintenance = createEtcd3MaintenanceApi(clients);
    const chosen = await chooseMember(role, members, maintenance, createRandom(randomSeed()), signal);
    if (typeof chosen !== 'number') {
      throw new LocalClusterError('ORDINAL_INVALID', `${chosen.invalid}; specify an ordinal instead`);
    }
    return chosen;
  } finally {
    clients.close();
  }
}

/** Exits with a usage error if `text` cannot refer to a member of any cluster. */
function checkMemberArgument(text: string, command: Command): void {
  if (!/^(leader|follower|[0-8]|[a-z][a-z0-9-]*-[0-8])$/.test(text)) {
    command.error(
      `"${text}" is not a valid member; specify leader, follower, an ordinal from 0 to 8, or a name such as demo-2.`,
    );
  }
}
