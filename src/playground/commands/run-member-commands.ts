/** The implementation of `quorate scale`, `kill`, `wipe` and `form`, which send one command to the supervisor. */

import { randomInt } from 'node:crypto';
import type { Command } from 'commander';
import * as v from 'valibot';
import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { ORDINAL_MAX, ordinalOfPodName } from '../../model/member-names-and-urls.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { chooseMember } from '../demo/choose-member.ts';
import type { MemberSelector } from '../demo/demo-steps.ts';
import { createRandom } from '../demo/random.ts';
import type { ClusterSnapshot, MemberSnapshot } from '../local/cluster-snapshot.ts';
import { fetchSnapshot, sendCommand } from '../local/control-client.ts';
import { KILL_SIGNALS } from '../local/control-protocol.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import { stateFlagOf, stateFolderOf } from './state-folder.ts';
import { statusReportOf } from './status-report.ts';
import { waitForMembers, waitTimeoutText } from './wait-for-members.ts';

export type ScaleArguments = {
  readonly state?: string;
  readonly wait: boolean;
  readonly output: OutputFormat;
};

/**
 * Implements `quorate scale` and returns the exit code.
 * @throws LocalClusterError the same errors as `sendCommand`
 */
export function runScale(replicas: number, options: ScaleArguments): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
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
    const waited = await waitForMembers(folder, signal);
    if (waited.kind === 'timed-out') {
      process.stderr.write(
        `quorate scale: ${waitTimeoutText(waited, `quorate status${stateFlagOf(options.state)}`)}`,
      );
      return EXIT.failure;
    }
    const seconds = Math.round(performance.now() - startedMs) / 1000;
    const text = `Scaled from ${before.replicas} to ${replicas} in ${seconds.toFixed(1)} s.\n`;
    printResult(options.output, { ...result, seconds, status: statusReportOf(waited.snapshot) }, text);
    return EXIT.ok;
  });
}

export type KillArguments = {
  readonly state?: string;
  readonly signal: string;
  readonly output: OutputFormat;
};

const answerSchema = v.object({ pid: v.number() });

/**
 * Implements `quorate kill` and returns the exit code.
 * @throws LocalClusterError `ORDINAL_INVALID` and the errors of `sendCommand`
 */
export function runKill(
  member: string,
  container: 'etcd' | 'agent',
  options: KillArguments,
  command: Command,
): Promise<number> {
  checkMemberArgument(member, command);
  const folder = stateFolderOf(options.state, process.env);
  const signalName = KILL_SIGNALS.find((name) => name === `SIG${options.signal}`) ?? 'SIGKILL';
  return interruptible(async (signal) => {
    const { ordinal, name } = await resolveMemberArgument(
      member,
      await fetchSnapshot(folder, signal),
      signal,
    );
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

export type WipeArguments = { readonly state?: string; readonly output: OutputFormat };

/**
 * Implements `quorate wipe` and returns the exit code.
 * @throws LocalClusterError `ORDINAL_INVALID` and the errors of `sendCommand`
 */
export function runWipe(member: string, options: WipeArguments, command: Command): Promise<number> {
  checkMemberArgument(member, command);
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
    const { ordinal, name, volume } = await resolveMemberArgument(
      member,
      await fetchSnapshot(folder, signal),
      signal,
    );
    await sendCommand(folder, { command: 'wipe', ordinal }, signal);
    printResult(options.output, { name, ordinal, volume }, `${name}: wiped the volume ${volume}\n`);
    return EXIT.ok;
  });
}

export type FormArguments = {
  readonly state?: string;
  readonly without: readonly string[];
  readonly output: OutputFormat;
};

/**
 * Implements `quorate form` and returns the exit code.
 * @throws LocalClusterError the same errors as `sendCommand`
 */
export function runForm(options: FormArguments, command: Command): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
    const { name } = await fetchSnapshot(folder, signal);
    const ordinals = options.without.map((member) => parseAbsentMember(member, name, command));
    await sendCommand(folder, { command: 'form', without: ordinals }, signal);
    const without = ordinals.map((ordinal) => `${name}-${ordinal}`);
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
      { exitCode: EXIT.usage },
    )
  );
}

const SEED_END = 2 ** 32;

/**
 * Returns the member that `selector` currently refers to: `leader`, `follower`, an ordinal, or a name such as `demo-2`.
 * @throws LocalClusterError `ORDINAL_INVALID` if there is no such member
 */
async function resolveMemberArgument(
  selector: string,
  snapshot: ClusterSnapshot,
  signal: AbortSignal,
): Promise<MemberSnapshot> {
  const ordinal = await resolveOrdinal(selector, snapshot, signal);
  const member = snapshot.members.find((each) => each.ordinal === ordinal);
  if (member === undefined) {
    const names = snapshot.members.map((each) => each.name);
    throw new LocalClusterError(
      'ORDINAL_INVALID',
      `member ${selector} does not exist; ${names.length === 0 ? 'the cluster currently has no members' : `existing members: ${names.join(', ')}`}`,
    );
  }
  return member;
}

async function resolveOrdinal(
  selector: string,
  snapshot: ClusterSnapshot,
  signal: AbortSignal,
): Promise<number> {
  const parsed = parseSelector(selector, snapshot);
  const clients = createEtcd3Clients();
  try {
    const maintenance = createEtcd3MaintenanceApi(clients);
    const random = createRandom(randomInt(SEED_END));
    const chosen = await chooseMember(parsed, snapshot.members, maintenance, random, signal);
    if (typeof chosen !== 'number') {
      throw new LocalClusterError('ORDINAL_INVALID', `${chosen.invalid}; specify an ordinal instead`);
    }
    return chosen;
  } finally {
    clients.close();
  }
}

function parseSelector(selector: string, snapshot: ClusterSnapshot): MemberSelector {
  if (selector === 'leader' || selector === 'follower') {
    return selector;
  }
  return snapshot.members.find((member) => member.name === selector)?.ordinal ?? parseOrdinal(selector);
}

/** Parses an ordinal. Returns -1 for other text, so that the caller's error lists the existing members. */
function parseOrdinal(selector: string): number {
  return /^[0-9]$/.test(selector) ? Number(selector) : -1;
}

/** Exits with a usage error if `text` cannot refer to a member of any cluster. */
function checkMemberArgument(text: string, command: Command): void {
  if (!/^(leader|follower|[0-8]|[a-z][a-z0-9-]*-[0-8])$/.test(text)) {
    command.error(
      `"${text}" is not a valid member; specify leader, follower, an ordinal from 0 to 8, or a name such as demo-2.`,
      {
        exitCode: EXIT.usage,
      },
    );
  }
}
