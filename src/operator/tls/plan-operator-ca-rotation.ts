/** Decides when the cluster's own CA is created and when it is rotated. */
import { renewalMs } from '../../adapters/pki/validity.ts';
import { type MembersReport, nextStep, type RotationStep } from './ca-rotation-steps.ts';

/** The facts about one CA that are needed to plan a rotation. */
export type CaFacts = {
  /** SHA-256 of its certificate. */
  readonly fingerprint: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Whether its private key is available. */
  readonly canSign: boolean;
};

/** The stored CAs of one cluster. All of them are trusted; `current` signs. */
export type StoredCa = {
  readonly current: CaFacts;
  /** Already trusted, and will sign next. */
  readonly next: CaFacts | undefined;
  /** Still trusted, but no longer signs. */
  readonly previous: CaFacts | undefined;
  /** The time of the last rotation step. */
  readonly sinceMs: number;
  /** The last value of the rotation annotation that the operator acted on. */
  readonly answered: string;
};

export type OwnCaView = {
  readonly nowMs: number;
  /** Null if there is no CA yet. */
  readonly stored: StoredCa | null;
  readonly members: MembersReport;
  /**
   * The CA that the spec names. `unknown` if it cannot be used at the moment; undefined if the operator creates the CA.
   */
  readonly provided?: CaFacts | 'unknown' | undefined;
  /** The value of the rotation annotation. Each new value requests a rotation; an empty value requests nothing. */
  readonly request: string;
  /** Whether a CA is renewed before it expires. */
  readonly isRotated: boolean;
  /**
   * When the CA Secret was first found missing while certificates signed by that CA remain. Undefined if the Secret
   * exists.
   */
  readonly missingSinceMs?: number | undefined;
};

/**
 * How long to wait for a missing CA Secret, because a new CA restarts every member. A program needs seconds to replace
 * or restore a Secret, and a person needs minutes.
 */
export const MISSING_SECRET_GRACE_MS = 300_000;

export function planOwnCa(view: OwnCaView): RotationStep {
  const { nowMs, stored, members, provided } = view;
  if (stored === null) {
    return { kind: 'begin' };
  }
  if (provided === 'unknown') {
    // The CA may be usable again at the next reconcile, and the user has not asked for a replacement.
    return { kind: 'rest' };
  }
  const { next, previous, sinceMs } = stored;
  if (next !== undefined && shouldBecomeSigner(next, provided)) {
    return nextStep('show-new', { nowMs, sinceMs, members });
  }
  if (previous !== undefined) {
    return nextStep('trust-new', { nowMs, sinceMs, members });
  }
  const why = whyRotate({ ...view, provided }, stored);
  if (why === undefined) {
    return { kind: 'rest' };
  }
  const { missingSinceMs } = view;
  if (why === 'KeyLost' && missingSinceMs !== undefined && nowMs - missingSinceMs < MISSING_SECRET_GRACE_MS) {
    return { kind: 'rest', waitingFor: 'Secret' };
  }
  // Starting a rotation before every member has finished the last one would require three CAs at once.
  return members.isTrustLoaded === true || why === 'KeyLost'
    ? { kind: 'trust-both' }
    : { kind: 'rest', waitingFor: 'TrustLoaded' };
}

/**
 * Returns whether `next` should still become the signer. A user-provided CA may be replaced before it has signed
 * anything.
 */
function shouldBecomeSigner(next: CaFacts, provided: CaFacts | undefined): boolean {
  return provided === undefined ? next.canSign : provided.fingerprint === next.fingerprint;
}

function whyRotate(
  { nowMs, request, isRotated, provided }: OwnCaView & { readonly provided: CaFacts | undefined },
  { current, answered }: StoredCa,
): 'Requested' | 'Expiring' | 'KeyLost' | 'Given' | undefined {
  if (provided !== undefined) {
    return provided.fingerprint === current.fingerprint ? undefined : 'Given';
  }
  if (!current.canSign) {
    return 'KeyLost';
  }
  if (request !== '' && request !== answered) {
    return 'Requested';
  }
  return isRotated && nowMs >= renewalMs(current) ? 'Expiring' : undefined;
}
