/** What a member does after its removal from the cluster: it records that, and waits for etcd to exit. */

import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import { isAlive } from '../../model/local-etcd-state.ts';
import type { EtcdId } from '../../model/member.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { AgentConfig } from '../config.ts';
import type { LeaveVerdict } from '../decide/leave/prestop-decision-types.ts';
import type { LocalEtcdProbe } from '../observe/local-etcd-probe.ts';

/**
 * Returns a function that records in the volume marker that a member was removed from the cluster. Call it only after a
 * quorum has confirmed the removal, because the next start trusts the marker. `onWritten` is called after a write.
 * @throws {VolumeUnwritableError}
 */
export function createRemovalRecorder(
  volume: VolumeStore,
  onWritten: () => void,
  signal: AbortSignal,
): (memberId: EtcdId) => Promise<void> {
  return async (memberId) => {
    const found = await volume.read(signal);
    if (found.kind !== 'readable' || found.marker.kind !== 'present') {
      return;
    }
    const { volumeId: _volumeId, ...fields } = found.marker.marker;
    await volume.writeMarker({ ...fields, removedMember: memberId });
    onWritten();
  };
}

type WaitForExitDeps = {
  readonly clock: Clock;
  readonly etcd: Pick<LocalEtcdProbe, 'observe'>;
  readonly config: Pick<AgentConfig, 'runtimeLagMs'>;
};

/**
 * A removed etcd exits within 1 s of learning about its removal (`stopWithDelay`, 3.5–3.7). A slower one gets SIGTERM.
 */
const EXIT_MS_MAX = 3_000;
const POLL_MS = 50;

/**
 * Waits until a removed member's etcd has exited and the container runtime has noticed, because the kubelet stops the
 * container as soon as the hook returns. A removed etcd exits on its own, and stopping its container at the same
 * instant makes containerd's stop fail (`ttrpc: closed`, seen with 1.6). After that error, the kubelet leaves the
 * native sidecar running for the entire grace period (`KillContainerError`, seen with 1.34).
 */
export async function waitForEtcdExit(
  deps: WaitForExitDeps,
  verdict: LeaveVerdict,
  signal: AbortSignal,
): Promise<LeaveVerdict> {
  const { runtimeLagMs } = deps.config;
  const isRemoved = verdict.kind === 'leave' || verdict.kind === 'already-gone';
  if (!isRemoved || runtimeLagMs === 0) {
    return verdict;
  }
  const untilMs = deps.clock.nowMs() + EXIT_MS_MAX;
  while (isAlive(await deps.etcd.observe(signal)) && deps.clock.nowMs() < untilMs && !signal.aborted) {
    await deps.clock.pause(POLL_MS, signal);
  }
  await deps.clock.pause(runtimeLagMs, signal);
  return verdict;
}
