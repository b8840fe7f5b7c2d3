/** When the cluster's own CA is created, and when it is replaced. */
import { renewalMs } from '../../adapters/pki/validity.ts';
import { type MembersReport, nextStep, type RotationStep } from './rotation.ts';

/** The facts that a plan needs of one CA. */
export type CaFacts = {
  /** SHA-256 of its certificate. */
  readonly fingerprint: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Whether its key is there. */
  readonly canSign: boolean;
};

/** The stored CAs of one cluster. All of them are trusted; `current` signs. */
export type StoredCa = {
  readonly current: CaFacts;
  /** Trusted already; it will sign next. */
  readonly next: CaFacts | undefined;
  /** Still trusted; it signs no more. */
  readonly previous: CaFacts | undefined;
  /** When the last step of a rotation was taken. */
  readonly sinceMs: number;
  /** The last request of a human that was followed. */
  readonly answered: string;
};

export type OwnCaView = {
  readonly nowMs: number;
  /** Null: there is none yet. */
  readonly stored: StoredCa | null;
  readonly members: MembersReport;
  /** The CA that the spec names; `unknown` if it cannot be used now, undefined if the operator makes its own. */
  readonly given?: CaFacts | 'unknown' | undefined;
  /** What a human asks for with an annotation; another value asks for another rotation, none for nothing. */
  readonly request: string;
  /** Whether a CA is renewed before it expires. */
  readonly isRotated: boolean;
  /** Since when the Secret with the CA is missing, though certificates are left that it has signed; undefined if it is there. */
  readonly missingSinceMs?: number | undefined;
};

/**
 * Another CA restarts every member. Whoever replaces a Secret or brings it back needs seconds if he is a program, and
 * minutes otherwise.
 */
export const SECRET_BACK_MS = 300_000;

export function planOwnCa(view: OwnCaView): RotationStep {
  const { nowMs, stored, members, given } = view;
  if (stored === null) {
    return { kind: 'begin' };
  }
  if (given === 'unknown') {
    // It may be back at the next look. Nobody has asked for another CA in its place.
    return { kind: 'rest' };
  }
  const { next, previous, sinceMs } = stored;
  if (next !== undefined && isToSign(next, given)) {
    return nextStep('show-new', { nowMs, sinceMs, members });
  }
  if (previous !== undefined) {
    return nextStep('trust-new', { nowMs, sinceMs, members });
  }
  const why = whyRotate({ ...view, given }, stored);
  if (why === undefined) {
    return { kind: 'rest' };
  }
  const { missingSinceMs } = view;
  if (why === 'KeyLost' && missingSinceMs !== undefined && nowMs - missingSinceMs < SECRET_BACK_MS) {
    return { kind: 'rest', waitingFor: 'Secret' };
  }
  // Before every member has finished the last rotation, another one would need three CAs at a time.
  return members.isTrustLoaded === true || why === 'KeyLost'
    ? { kind: 'trust-both' }
    : { kind: 'rest', waitingFor: 'TrustLoaded' };
}

/** A given CA may be exchanged for another before it has signed anything. */
function isToSign(next: CaFacts, given: CaFacts | undefined): boolean {
  return given === undefined ? next.canSign : given.fingerprint === next.fingerprint;
}

function whyRotate(
  { nowMs, request, isRotated, given }: OwnCaView & { readonly given: CaFacts | undefined },
  { current, answered }: StoredCa,
): 'Requested' | 'Expiring' | 'KeyLost' | 'Given' | undefined {
  if (given !== undefined) {
    return given.fingerprint === current.fingerprint ? undefined : 'Given';
  }
  if (!current.canSign) {
    return 'KeyLost';
  }
  if (request !== '' && request !== answered) {
    return 'Requested';
  }
  return isRotated && nowMs >= renewalMs(current) ? 'Expiring' : undefined;
}
