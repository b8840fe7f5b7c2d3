/** Applies one step to the cluster. The caller then checks whether the cluster has recovered. */

import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import { clientUrlOf } from '../../model/member-names-and-urls.ts';
import { pause, unlessAborted } from '../../runtime/abort-signals.ts';
import type { LocalCluster } from '../local/local-cluster.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import { chooseMember, findLeader, type MemberAddress } from './choose-member.ts';
import type { ContinuousWriteClient } from './continuous-write-client.ts';
import type { BackupStep, DemoStep, MemberStep } from './demo-steps.ts';
import { type DemoMemberState, membersOf } from './member-states.ts';
import type { Random } from './random.ts';
import type { MemberStateTracker } from './track-member-states.ts';

export type StepDeps = {
  readonly cluster: LocalCluster;
  readonly watch: MemberStateTracker;
  readonly writer: ContinuousWriteClient;
  readonly maintenance: MaintenanceApi;
  readonly random: Random;
  /** Resolves when the cluster is fully healthy. It is used for waits within a step. */
  readonly waitUntilHealthy: (signal: AbortSignal) => Promise<void>;
  /** Called with the ordinal of the member that the step selected. */
  readonly onChosen: (ordinal: number) => void;
};

/** Several election timeouts, so that a frozen leader is replaced, but far shorter than a session timeout. */
const FREEZE_MS = 5_000;

/** Resolves when the step has been applied. Rejects with an error clause if it fails, and if `signal` is aborted. */
export async function runStep(
  step: Exclude<DemoStep, BackupStep>,
  deps: StepDeps,
  signal: AbortSignal,
): Promise<void> {
  switch (step.kind) {
    case 'form':
      deps.writer.resume();
      return;
    case 'scale':
      scale(step.replicas, deps);
      return;
    case 'wait':
      await pause(step.seconds * 1000, signal);
      return;
    case 'roll':
      await roll(deps, signal);
      return;
    default:
      await disruptMember(step, deps, signal);
  }
}

/** Scales the cluster. The writer is paused while the desired size is 0, and resumes as soon as it is raised. */
function scale(replicas: number, { cluster, writer }: StepDeps): void {
  if (replicas === 0) {
    writer.pause();
  }
  cluster.scale(replicas);
  if (replicas > 0) {
    writer.resume();
  }
}

async function disruptMember(step: MemberStep, deps: StepDeps, signal: AbortSignal): Promise<void> {
  const { cluster, watch } = deps;
  const ordinal = await chooseMember(step.who, addresses(deps), deps.maintenance, deps.random, signal);
  if (typeof ordinal !== 'number') {
    throw new Error(ordinal.invalid);
  }
  deps.onChosen(ordinal);
  switch (step.kind) {
    case 'kill': {
      const pid = cluster.killContainer(ordinal, step.container, 'SIGKILL');
      const key = step.container === 'agent' ? 'agentPid' : 'etcdPid';
      await waitForMember(watch, ordinal, (member) => member?.[key] !== pid, signal);
      return;
    }
    case 'freeze':
      cluster.killContainer(ordinal, 'etcd', 'SIGSTOP');
      await pause(FREEZE_MS, signal);
      cluster.killContainer(ordinal, 'etcd', 'SIGCONT');
      return;
    case 'wipe':
      await unlessAborted(cluster.wipeVolume(ordinal), signal);
      return;
    case 'delete-pod':
      await unlessAborted(cluster.deletePod(ordinal), signal);
  }
}

async function roll(deps: StepDeps, signal: AbortSignal): Promise<void> {
  const waiting = new Set(deps.watch.states.keys());
  while (waiting.size > 0) {
    const leader = await findLeader(addresses(deps), deps.maintenance, signal);
    const others = [...waiting].filter((ordinal) => ordinal !== leader);
    const next = Math.max(...(others.length > 0 ? others : waiting));
    waiting.delete(next);
    deps.onChosen(next);
    await unlessAborted(deps.cluster.deletePod(next), signal);
    await deps.waitUntilHealthy(signal);
  }
}

function addresses({ watch, cluster }: StepDeps): readonly MemberAddress[] {
  const { names } = cluster.template;
  return membersOf(watch.states).map(({ ordinal }) => ({ ordinal, clientUrl: clientUrlOf(names, ordinal) }));
}

async function waitForMember(
  watch: MemberStateTracker,
  ordinal: number,
  condition: (member: DemoMemberState | undefined) => boolean,
  signal: AbortSignal,
): Promise<void> {
  while (!condition(watch.states.get(ordinal))) {
    signal.throwIfAborted();
    await watch.changed(signal);
  }
}

/**
 * Kills the etcd processes of these members, because a graceful stop takes a leader up to five seconds. Processes that
 * have already exited are ignored.
 */
export function killEtcds(cluster: Pick<LocalCluster, 'killContainer'>, ordinals: Iterable<number>): void {
  for (const ordinal of ordinals) {
    try {
      cluster.killContainer(ordinal, 'etcd', 'SIGKILL');
    } catch (error) {
      if (!(error instanceof LocalClusterError)) {
        throw error;
      }
    }
  }
}
