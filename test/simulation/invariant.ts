/** The invariants of docs/contributing/agent-spec.md, section 5, and the error for a violation. */

/** The invariants, with their numbers in the specification. */
export const INVARIANTS = {
  oneClusterId: '1 one cluster ID per UID and generation',
  newOnlyBySeed: '2 only the recorded seed starts a new cluster',
  noEmptyUnderOldId: '3 no empty volume runs under an ID that ran before',
  promotedAlive: '4 a member becomes a voter only by promotion of a live, caught-up learner',
  quorumKept: '5 one voter change at a time, each keeping a quorum',
  noLastCopyLost: '6 data is quarantined only if a quorum holds it',
  noForeignStart: '7 no removed or foreign data is started',
  noLeaveUnscaled: '8 a member leaves only on a scale-down, and joins only within the desired size',
  quorumLostNoChange: '9 without a quorum nothing is changed',
  writesSurvive: '10 acknowledged writes survive',
  statusObserved: '11 the status reports only what was observed',
  converges: '12 the cluster converges, and agents then make no writes and no API calls',
  outsideCauseCostsNothing: '13 a failure whose cause is outside the data costs no member its data',
} as const;

export type InvariantName = keyof typeof INVARIANTS;

/** A violated invariant, with the observation that shows the violation. */
export class InvariantBroken extends Error {
  override readonly name = 'InvariantBroken';
  readonly invariant: InvariantName;

  constructor(invariant: InvariantName, seen: string) {
    super(`${INVARIANTS[invariant]}: ${seen}`);
    this.invariant = invariant;
  }
}

/**
 * Ends the run with a violation of `invariant`.
 * @throws {InvariantBroken}
 */
export function reportViolation(invariant: InvariantName, seen: string): never {
  throw new InvariantBroken(invariant, seen);
}
