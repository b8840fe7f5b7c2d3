/** Takes members down, one at a time, so that they get the current Pod template or a new volume. */

import { POD } from '../../../adapters/kube/resource-type.ts';
import { mayHaveVoted, membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { takeDownMember, whyReplacementMayNotStart } from '../../../cluster/take-down-member.ts';
import { CLAIM, keyOfSet } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedClaim, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import {
  CONTINUE,
  type ReconcileContext,
  type ReconcileStep,
  type ReconcileStepResult,
  unlessChanged,
  waitFor,
} from './run-reconcile-steps.ts';

/** Replaces the next Pod of a rollout, if there is one. The Pod's preStop hook transfers leadership. */
export const rollOut: ReconcileStep = async (context, signal) => {
  const { rollout } = context.plan;
  return rollout.kind === 'replace' ? replaceMemberPod(context, rollout.pod, undefined, signal) : CONTINUE;
};

const TAKE_DOWN_POLL_MS = 1_000;

/** Takes a member down by deleting its Pod, and first `claim`, if the member is to rejoin on a new volume. */
export async function replaceMemberPod(
  context: ReconcileContext,
  pod: ObservedPod,
  claim: Pick<ObservedClaim, 'name' | 'uid' | 'hasVolume'> | undefined,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { observed, state } = context;
  const uidOf = (member: string): string => observed.pods.find(({ name }) => name === member)?.uid ?? '';
  // The members of a migration's source have no Pods here. The migration checks them itself.
  const voters = membershipOf(observed).members.filter(
    (member) => mayHaveVoted(member) && member.ordinal !== undefined,
  );
  const isNeeded = pod.ready || claim?.hasVolume === true;

  const result = await takeDownMember(
    {
      member: pod.name,
      voters: voters.map(({ name }) => name),
      isNeeded,
      replacementProblem: pod.ready ? whyReplacementMayNotStart(observed, true) : undefined,
    },
    {
      serves: (member) => state.agents.serves(uidOf(member), signal),
      links: (member) => state.agents.links(uidOf(member), signal),
      stop: async () => (isStale(context) ? CONTINUE : deleteMember(context, pod, claim, signal)),
    },
  );
  return 'stopped' in result
    ? result.stopped
    : waitFor(
        claim ? 'ReplacingVolumes' : 'RollingOut',
        `${pod.name} is replaced next. Waiting for ${result.awaited}.`,
        TAKE_DOWN_POLL_MS,
      );
}

/**
 * Returns whether the observation is too old to take a member down: this reconcile has changed the template, or a Pod
 * has left meanwhile, as in a drain. The next reconcile then decides.
 */
function isStale({ observed, state }: ReconcileContext): boolean {
  const set = keyOfSet(observed.name);
  return state.applied.isAheadOf(set, observed.markOf(set)) || observed.hasPodLeft();
}

/** The UID preconditions protect newer objects with the same names. */
async function deleteMember(
  { observed: { namespace }, writer, state, announce }: ReconcileContext,
  pod: ObservedPod,
  claim: Pick<ObservedClaim, 'name' | 'uid'> | undefined,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  if (claim !== undefined) {
    const removed = await writer.remove(CLAIM, { namespace, name: claim.name }, { uid: claim.uid }, signal);
    if (removed.kind !== 'done') {
      return unlessChanged(`the deletion of PersistentVolumeClaim ${claim.name}`, removed);
    }
    announce(
      'VolumeReplaced',
      `Deleted PVC ${claim.name}, because it does not match spec.storage. ${pod.name} rejoins on a new volume.`,
    );
  }

  const outcome = await writer.remove(POD, { namespace, name: pod.name }, { uid: pod.uid }, signal);
  if (outcome.kind === 'done') {
    // Later reconciles must see the Pod as terminating even if the cache does not show that yet.
    state.uncachedWrites.recordRemoval(pod.uid);
  }
  return unlessChanged(`the deletion of Pod ${pod.name}`, outcome);
}
