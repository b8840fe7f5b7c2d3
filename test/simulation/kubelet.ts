/** The kubelet's handling of one Pod: start order, restarts with backoff, the preStop hook and the grace period. */

import { GRACE_SECONDS, runAgent, runLeaveHook } from './agent-process.ts';
import { agentStep } from './agent-time.ts';
import { schedule, writeTrace } from './base-world.ts';
import { endBoot, OUT_OF_MEMORY } from './etcd-boot.ts';
import { transferLeadership } from './etcd-election.ts';
import { exitEtcd, killEtcdProcess } from './etcd-exit.ts';
import { changeApiPod } from './kube-api.ts';
import type { Pod } from './kube-state.ts';
import type { World } from './world.ts';

/** The restart backoff. Kubernetes uses 10 s to 5 min; this is shorter to keep runs short. */
const BACKOFF_MS = 500;
const BACKOFF_MS_MAX = 16_000;
/** A kubelet checks its containers once a second. */
const REPORT_MS_MAX = 1_200;
const DETACH_POLL_MS = 400;
const GATE_POLL_MS = 20;

/** Starts the agent, then etcd, once the volume is free. */
export function startPod(world: World, pod: Pod): void {
  schedule(world, world.random.between(100, 1_200), `start m${pod.ordinal}`, () => {
    if (pod.stage !== 'pending') {
      return;
    }
    const holder = world.kube.pods.find((other) => other !== pod && other.volume === pod.volume);
    if ((holder !== undefined && !world.kube.isVolumeShared) || !world.kube.canStart(pod)) {
      schedule(world, DETACH_POLL_MS, 'attach', () => startPod(world, pod));
      return;
    }
    pod.stage = 'running';
    publish(world, pod);
    const api = world.kube.api.pods[pod.ordinal];
    if (api?.uid === pod.uid) {
      changeApiPod(world, pod.ordinal, { ...api, isRunning: true });
    }
    startAgent(world, pod);
    schedule(world, world.random.between(10, 300), `etcd m${pod.ordinal}`, () => startEtcd(world, pod));
  });
}

function publish(world: World, pod: Pod): void {
  schedule(world, world.random.between(20, 1_000), 'DNS', () => {
    if (pod.stage !== 'gone' && !world.dns.frozen.has(pod.ordinal) && isCurrent(world, pod)) {
      world.dns.published[pod.ordinal] = pod.address;
    }
  });
}

/** Returns whether this Pod still exists in the API. */
export function isCurrent(world: World, pod: Pod): boolean {
  return world.kube.api.pods[pod.ordinal]?.uid === pod.uid;
}

function startAgent(world: World, pod: Pod): void {
  if (pod.stage === 'gone' || pod.agent !== undefined) {
    return;
  }
  pod.agentStarts += 1;
  runAgent(world, pod);
}

/** Starts the etcd container, which waits at the gate. */
function startEtcd(world: World, pod: Pod): void {
  if (pod.stage === 'running' && pod.etcd.kind === 'down') {
    pod.etcdStarts += 1;
    pod.etcd = { kind: 'at-gate', sinceMs: world.nowMs };
    wakeAgent(world, pod);
  }
}

/** Wakes the agent, which polls the gate every few milliseconds. */
function wakeAgent(world: World, { agent }: Pod): void {
  if (agent !== undefined) {
    agentStep(world, agent, world.random.between(1, GATE_POLL_MS), 'gate', () => agent.wake());
  }
}

/** Kills the agent, which the kubelet then restarts. An etcd that waits at the gate also exits. */
export function killAgent(world: World, pod: Pod): void {
  const { agent } = pod;
  if (agent === undefined) {
    return;
  }
  writeTrace(world, () => `m${pod.ordinal} agent dies`);
  agent.isAlive = false;
  pod.agent = undefined;
  if (pod.etcd.kind === 'at-gate') {
    onEtcdExit(world, pod, 1);
  }
  if (pod.stage === 'hook') {
    stopEtcd(world, pod);
  }
  if (pod.stage === 'running') {
    schedule(world, backoffMs(world, pod.agentStarts), `agent m${pod.ordinal}`, () => {
      if (pod.stage === 'running') {
        startAgent(world, pod);
      }
    });
  }
}

/** Handles an exit of etcd. The kubelet starts a new process, which waits at the gate. */
export function onEtcdExit(world: World, pod: Pod, code: number, why = ''): void {
  schedule(
    world,
    world.random.between(1, REPORT_MS_MAX),
    `kubelet reports the exit of m${pod.ordinal}`,
    () => {
      const api = world.kube.api.pods[pod.ordinal];
      if (api?.uid === pod.uid) {
        const reason = why === OUT_OF_MEMORY ? why : 'Error';
        changeApiPod(world, pod.ordinal, { ...api, etcdEnd: { exitCode: code, reason, words: why } });
      }
    },
  );
  if (pod.etcd.kind === 'at-gate') {
    wakeAgent(world, pod);
  }
  pod.etcd = { kind: 'down' };
  if (pod.stage === 'hook' || pod.stage === 'stopping') {
    finishStop(world, pod);
  } else if (pod.stage === 'running') {
    schedule(world, backoffMs(world, pod.etcdStarts), `etcd m${pod.ordinal}`, () => startEtcd(world, pod));
  }
}

function backoffMs(world: World, starts: number): number {
  const delayMs = Math.min(BACKOFF_MS_MAX, BACKOFF_MS * 2 ** Math.min(starts - 1, 8));
  return world.random.between(delayMs >> 1, delayMs);
}

/** Sends SIGKILL to etcd, in any state. */
export function killEtcd(world: World, pod: Pod, why: string): void {
  const { etcd } = pod;
  switch (etcd.kind) {
    case 'down':
      return;
    case 'at-gate':
      onEtcdExit(world, pod, 137);
      return;
    case 'booting':
      endBoot(world, etcd.boot);
      onEtcdExit(world, pod, 137);
      return;
    case 'serving':
      killEtcdProcess(world, etcd.proc, why);
  }
}

/** Terminates a Pod gracefully: the preStop hook, SIGTERM, and SIGKILL after the grace period. Then calls `onGone`. */
export function terminatePod(world: World, pod: Pod, onGone: () => void): void {
  schedule(world, world.random.between(20, 500), `kubelet stops m${pod.ordinal}`, () => {
    if (pod.stage === 'gone') {
      onGone();
      return;
    }
    if (world.kube.stranded.has(pod)) {
      terminatePod(world, pod, onGone);
      return;
    }
    pod.onGone = onGone;
    if (pod.stage === 'pending') {
      removePod(world, pod);
      return;
    }
    pod.stage = 'hook';
    schedule(world, GRACE_SECONDS * 1_000, 'grace period ends', () => killPod(world, pod));
    if (pod.agent !== undefined && pod.etcd.kind !== 'down') {
      runLeaveHook(world, pod.agent, () => stopEtcd(world, pod));
    } else {
      stopEtcd(world, pod);
    }
  });
}

/** Sends SIGTERM to etcd. A leader transfers leadership on its own before the process exits. */
function stopEtcd(world: World, pod: Pod): void {
  if (pod.stage !== 'hook') {
    return;
  }
  pod.stage = 'stopping';
  const { etcd } = pod;
  if (etcd.kind === 'down') {
    finishStop(world, pod);
    return;
  }
  schedule(world, world.random.between(20, 1_200), `SIGTERM m${pod.ordinal}`, () => {
    if (pod.etcd.kind === 'serving') {
      const { proc } = pod.etcd;
      if (proc.isPaused) {
        return;
      }
      if (proc.isLeader) {
        proc.dir.membership.voterIds.some((id) => id !== proc.id && transferLeadership(world, proc, id));
      }
      exitEtcd(world, proc, 143, 'SIGTERM');
      return;
    }
    killEtcd(world, pod, 'SIGTERM');
  });
}

function finishStop(world: World, pod: Pod): void {
  if (pod.stage === 'gone') {
    return;
  }
  schedule(world, world.random.between(10, 300), `m${pod.ordinal} is gone`, () => removePod(world, pod));
}

/** Sends SIGKILL to all processes of the Pod. */
export function killPod(world: World, pod: Pod): void {
  if (pod.stage !== 'gone') {
    removePod(world, pod);
  }
}

function removePod(world: World, pod: Pod): void {
  if (pod.stage === 'gone') {
    return;
  }
  pod.stage = 'gone';
  if (pod.agent !== undefined) {
    pod.agent.isAlive = false;
    pod.agent = undefined;
  }
  killEtcd(world, pod, 'the Pod terminates');
  const { pods } = world.kube;
  pods.splice(pods.indexOf(pod), 1);
  pod.onGone?.();
}

/** Reboots a node: all processes of the Pod die, and restart after `delayMs`. The API shows no change. */
export function crashNode(world: World, pod: Pod, delayMs: number): void {
  if (pod.stage !== 'running') {
    return;
  }
  pod.stage = 'pending';
  if (pod.agent !== undefined) {
    pod.agent.isAlive = false;
    pod.agent = undefined;
  }
  killEtcd(world, pod, 'its node crashes');
  schedule(world, delayMs, `node of m${pod.ordinal} boots`, () => startPod(world, pod));
}
