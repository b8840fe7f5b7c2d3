/**
 * The steps of a CA rotation. etcd reads its trusted CAs only at startup, but reads its own certificate at every
 * handshake (3.5–3.7). A rotation therefore takes three steps, and every member must confirm a step before the next
 * (F80):
 *
 *     trust both CAs → present certificates from the new CA → trust only the new CA
 */

import { renewalMs } from '../../adapters/pki/validity.ts';

/** What the members of a cluster report about their certificates. A value is `unknown` if any member did not report. */
export type MembersReport = {
  /** Whether every etcd process was started with exactly the stored CAs. */
  readonly isTrustLoaded: boolean | 'unknown';
  /** Whether every member presents the stored certificates. */
  readonly areLeavesLoaded: boolean | 'unknown';
};

export type RotationStep =
  /** There are no members yet that could be disconnected, so the new CA is used immediately. */
  | { readonly kind: 'begin' }
  | { readonly kind: 'trust-both' }
  | { readonly kind: 'show-new' }
  | { readonly kind: 'trust-new' }
  /** No step is due. If a rotation is in progress, `waitingFor` says what it is waiting for. */
  | { readonly kind: 'rest'; readonly waitingFor?: 'Secret' | 'TrustLoaded' | 'LeavesTaken' | 'Clients' };

type RotationView = {
  readonly nowMs: number;
  /** The time of the last step. */
  readonly sinceMs: number;
  readonly members: MembersReport;
};

/** The time that clients get to reload their trusted CAs. The kubelet refreshes mounted files within two minutes. */
export const CLIENT_RELOAD_MS = 180_000;

/** Returns the step `kind` if every member has confirmed the previous step and clients have had time to reload. */
function nextStep(kind: 'show-new' | 'trust-new', { nowMs, sinceMs, members }: RotationView): RotationStep {
  const [isConfirmed, waitingFor] =
    kind === 'show-new'
      ? ([members.isTrustLoaded, 'TrustLoaded'] as const)
      : ([members.areLeavesLoaded, 'LeavesTaken'] as const);
  if (isConfirmed !== true) {
    return { kind: 'rest', waitingFor };
  }
  return nowMs - sinceMs < CLIENT_RELOAD_MS ? { kind: 'rest', waitingFor: 'Clients' } : { kind };
}

/** Returns whether any of the steps belongs to a rotation that is in progress or waiting. */
export function isRotationInProgress(...steps: readonly RotationStep[]): boolean {
  return steps.some((step) => step.kind !== 'rest' || step.waitingFor !== undefined);
}

/** Returns a clause that describes the current step, or undefined if no rotation is in progress. */
export function rotationText(step: RotationStep): string | undefined {
  switch (step.kind) {
    case 'begin':
      return undefined;
    case 'trust-both':
      return 'adding the new CA to the trust bundle';
    case 'show-new':
      return 'switching members to certificates from the new CA';
    case 'trust-new':
      return 'removing the old CA from the trust bundle';
    case 'rest':
      return step.waitingFor === undefined ? undefined : WAITING_TEXTS[step.waitingFor];
  }
}

const WAITING_TEXTS = {
  Secret:
    'the CA Secret is missing, and a new CA will be created unless the Secret is restored within five minutes',
  TrustLoaded: 'waiting for every member to restart with the updated trust bundle',
  LeavesTaken: 'waiting for every member to present its new certificate',
  Clients: 'waiting for clients to reload the trust bundle',
} as const;

// Decides when the cluster's own CA is created and when it is rotated.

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

// Plans the switch to and from the CA of user-provided certificates. It uses the same steps as a rotation of the
// cluster's own CA.

export type TrustView = RotationView & {
  /** Fingerprints of the CAs that peers trust. Null before there are members. */
  readonly trusted: readonly string[] | null;
  /** Fingerprints of the CAs that peers should trust after the switch. */
  readonly desired: readonly string[];
  readonly presented: {
    /** Whether the stored certificates are the desired ones. */
    readonly isDesired: boolean;
    /** Whether the same CA signed both the stored and the desired certificates. */
    readonly isOfSameCa: boolean;
  };
  /** Whether certificates are only renewed and nothing else is changed. */
  readonly isRenewOnly: boolean;
};

export function planTrust(view: TrustView): RotationStep {
  const { trusted, desired, presented, isRenewOnly } = view;
  if (isRenewOnly) {
    return !presented.isDesired && presented.isOfSameCa ? { kind: 'show-new' } : { kind: 'rest' };
  }
  if (trusted === null) {
    return { kind: 'begin' };
  }
  if (!desired.every((each) => trusted.includes(each))) {
    return { kind: 'trust-both' };
  }
  if (!presented.isDesired) {
    // A renewal by the same CA can be used immediately, because members that trust the old certificate also trust the
    // new one.
    return presented.isOfSameCa ? { kind: 'show-new' } : nextStep('show-new', view);
  }
  return trusted.length === desired.length ? { kind: 'rest' } : nextStep('trust-new', view);
}
