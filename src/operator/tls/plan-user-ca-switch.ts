/**
 * Plans the switch to and from the CA of user-provided certificates. It uses the same steps as a rotation of the
 * cluster's own CA.
 */
import { nextStep, type RotationStep, type RotationView } from './ca-rotation-steps.ts';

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
