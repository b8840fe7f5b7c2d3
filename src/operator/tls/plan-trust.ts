/**
 * How members change to the CA of given certificates, and back: in the same steps as from one of the cluster's own
 * CAs to the next.
 */
import { nextStep, type RotationStep, type RotationView } from './rotation.ts';

export type TrustView = RotationView & {
  /** Fingerprints of the CAs that members trust among each other; null before there are members. */
  readonly trusted: readonly string[] | null;
  /** Fingerprints of the CAs that they shall trust in the end. */
  readonly wanted: readonly string[];
  readonly shown: {
    /** Whether the stored certificates are the ones that members shall show in the end. */
    readonly isWanted: boolean;
    /** Whether one CA has signed both the stored certificates and those that members shall show in the end. */
    readonly isOfSameCa: boolean;
  };
  /** Whether nothing is to be changed: then a certificate is only renewed. */
  readonly isHeld: boolean;
};

export function planTrust(view: TrustView): RotationStep {
  const { trusted, wanted, shown, isHeld } = view;
  if (isHeld) {
    return !shown.isWanted && shown.isOfSameCa ? { kind: 'show-new' } : { kind: 'rest' };
  }
  if (trusted === null) {
    return { kind: 'begin' };
  }
  if (!wanted.every((each) => trusted.includes(each))) {
    return { kind: 'trust-both' };
  }
  if (!shown.isWanted) {
    // A renewal by the same CA can be shown at once, since members that trust the old certificate trust the new one.
    return shown.isOfSameCa ? { kind: 'show-new' } : nextStep('show-new', view);
  }
  return trusted.length === wanted.length ? { kind: 'rest' } : nextStep('trust-new', view);
}
