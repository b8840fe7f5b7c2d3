/** The API server as agents see it: unavailable, slow, stale or current. */
import type { SwapOutcome } from '../../src/agent/kubernetes/kubernetes-client-interface.ts';
import type { FormationRecord } from '../../src/model/cluster-formation-record.ts';
import type { Agent } from './agent-state.ts';
import type { Evidence } from './etcd-log.ts';
import type { ApiPod, ApiState } from './kube-state.ts';
import type { World } from './world.ts';

/** Returns the state that `agent` reads, or undefined if the read fails. */
export function readApi(world: World, agent: Agent): ApiState | undefined {
  const { kube } = world;
  kube.calls += 1;
  if (kube.isApiDown || kube.apiCutFrom.has(agent.pod.node)) {
    return undefined;
  }
  return kube.staleMs > 0 && world.random.chance(0.5) ? pastState(world, agent) : kube.api;
}

/** Returns a stale state, and records when that state was true, because the agent acts on it. */
function pastState(world: World, agent: Agent): ApiState {
  const { past, staleMs } = world.kube;
  const atMs = world.nowMs - world.random.below(staleMs);
  agent.staleResponses.push({ receivedAtMs: world.nowMs, trueAtMs: atMs });
  let position = past.length - 1;
  while (position > 0 && (past[position]?.atMs ?? 0) > atMs) {
    position--;
  }
  return past[position] ?? world.kube.api;
}

/** Changes the state of the API, and keeps the history. */
export function changeApi(world: World, change: Partial<ApiState>): void {
  const { kube } = world;
  kube.api = { ...kube.api, ...change, atMs: world.nowMs };
  kube.past.push(kube.api);
}

export function changeApiPod(world: World, ordinal: number, pod: ApiPod | null): void {
  changeApi(world, { pods: world.kube.api.pods.map((before, at) => (at === ordinal ? pod : before)) });
}

const UNWRITTEN: SwapOutcome = { kind: 'unknown', why: 'the API server did not respond' };

/** Writes the record if it still has `version`. The caller decides whether the agent receives the response. */
export function swapRecord(
  world: World,
  node: number,
  record: FormationRecord,
  version: string,
  evidence: Evidence,
): SwapOutcome {
  const { kube } = world;
  kube.calls += 1;
  if (kube.isApiDown || kube.apiCutFrom.has(node)) {
    return UNWRITTEN;
  }
  const before = kube.api.record;
  // Only a mutant writes a missing record.
  if (before === null ? version !== '' : String(kube.api.recordVersion) !== version) {
    return before === null ? UNWRITTEN : { kind: 'conflict' };
  }
  kube.writes += 1;
  changeApi(world, { record, recordVersion: kube.api.recordVersion + 1 });
  world.checkFact({ kind: 'record', before, after: record, evidence });
  return { kind: 'written' };
}

/** Returns whether `holds` has been true of the API at any time since `sinceMs`. */
export function wasEver(world: World, sinceMs: number, holds: (state: ApiState) => boolean): boolean {
  const { past } = world.kube;
  for (let position = past.length - 1; position >= 0; position--) {
    const state = past[position];
    if (state === undefined || holds(state)) {
      return state !== undefined;
    }
    if (state.atMs < sinceMs) {
      return false;
    }
  }
  return false;
}
