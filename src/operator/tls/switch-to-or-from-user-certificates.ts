/**
 * Decides which CAs members trust and which certificates they present while switching to or from user-provided
 * certificates.
 */
import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import {
  certificatesIn,
  chainsTo,
  isSignedBy,
  readCertificate,
} from '../../adapters/pki/read-certificate.ts';
import {
  PROVIDED_SIDES,
  type ProvidedCertificates,
  type ProvidedSide,
} from '../../adapters/pki/validate-user-certificates.ts';
import { bundleOf, type ClusterCa, ownBundleOf, type ProvidedTrust } from './cluster-ca.ts';
import type { MembersReport, RotationStep } from './plan-ca-rotation.ts';
import { planTrust } from './plan-ca-rotation.ts';

/** The certificates in the members' Secrets. An entry is undefined if there is no usable certificate. */
export type StoredSides = Readonly<Record<ProvidedSide, KeyPair | undefined>>;

/**
 * The certificates that members should end up with: user-provided or operator-issued. `unknown` means that the
 * user-provided certificates cannot be used, so members keep their current ones.
 */
type DesiredCertificates =
  | { readonly kind: 'given'; readonly certificates: ProvidedCertificates }
  | 'own'
  | 'unknown';

export type TrustOptions = {
  readonly nowMs: number;
  readonly ca: ClusterCa;
  readonly desired: DesiredCertificates;
  readonly stored: StoredSides;
  readonly members: MembersReport;
  /** See `ClusterCertificateOptions`. */
  readonly isRenewOnly: boolean;
};

/** The placeholder for the cluster's own CAs, which are rotated separately. */
const OWN = 'own';

/** Returns the next step of the switch, and the CAs after that step. */
export function advanceTrust(options: TrustOptions): {
  readonly ca: ClusterCa;
  readonly step: RotationStep;
} {
  const { nowMs, ca, desired, stored } = options;
  const { provided } = ca;
  if (desired === 'unknown' || (desired === 'own' && provided === undefined)) {
    return { ca, step: { kind: 'rest' } };
  }
  const hasNone = PROVIDED_SIDES.every((side) => stored[side] === undefined);
  const step = planTrust({
    nowMs,
    trusted: provided === undefined && hasNone ? null : trustedNow(ca),
    sinceMs: provided?.sinceMs ?? 0,
    desired: desired === 'own' ? [OWN] : fingerprintsOf(desired.certificates.ca),
    presented: {
      isDesired: PROVIDED_SIDES.every((side) => isDesired(options, side)),
      isOfSameCa: PROVIDED_SIDES.every((side) => sharesCa(options, side)),
    },
    members: options.members,
    isRenewOnly: options.isRenewOnly,
  });
  const next = trustAfter(step, options);
  return { ca: next === provided ? ca : { ...ca, provided: next }, step };
}

/**
 * Chooses the certificate for `side` after `step`: user-provided, operator-issued, or the one that is already stored.
 */
export function chooseLeaf(
  { ca, desired, stored }: TrustOptions,
  step: RotationStep,
  side: ProvidedSide,
): KeyPair | 'own' | 'nothing' {
  const pair = stored[side];
  const isOwn = pair !== undefined && isSignedBy(pair.certificate, ownBundleOf(ca));
  if (typeof desired === 'object') {
    const isDue = step.kind === 'begin' || step.kind === 'show-new' || pair === undefined;
    return isDue ? desired.certificates[side] : isOwn ? 'own' : pair;
  }
  if (isOwn || (desired === 'own' && (pair === undefined || step.kind === 'show-new'))) {
    return 'own';
  }
  return pair ?? 'nothing';
}

function trustAfter(step: RotationStep, { nowMs, ca, desired }: TrustOptions): ProvidedTrust | undefined {
  const { provided } = ca;
  const external = typeof desired === 'object' ? desired.certificates.ca : '';
  switch (step.kind) {
    case 'begin':
      return { bundle: external, isWithOwn: false, sinceMs: nowMs };
    case 'trust-both':
      return {
        bundle: bundleOf([provided?.bundle ?? '', external].flatMap((each) => certificatesIn(each))),
        isWithOwn: provided === undefined || provided.isWithOwn || desired === 'own',
        sinceMs: nowMs,
      };
    case 'show-new':
      return provided === undefined ? undefined : { ...provided, sinceMs: nowMs };
    case 'trust-new':
      return desired === 'own' ? undefined : { bundle: external, isWithOwn: false, sinceMs: nowMs };
    case 'rest':
      return provided;
  }
}

function trustedNow({ provided }: ClusterCa): readonly string[] {
  return provided === undefined
    ? [OWN]
    : [...fingerprintsOf(provided.bundle), ...(provided.isWithOwn ? [OWN] : [])];
}

function isDesired({ ca, desired, stored }: TrustOptions, side: ProvidedSide): boolean {
  const pair = stored[side];
  if (pair === undefined) {
    return false;
  }
  return typeof desired === 'object'
    ? pair.certificate === desired.certificates[side].certificate &&
        pair.key === desired.certificates[side].key
    : isSignedBy(pair.certificate, ownBundleOf(ca));
}

/**
 * Returns whether the stored and the desired certificate share a CA. Also true if nothing is stored, because no member
 * can be disconnected then.
 */
function sharesCa({ ca, desired, stored }: TrustOptions, side: ProvidedSide): boolean {
  const pair = stored[side];
  if (pair === undefined) {
    return true;
  }
  return (
    typeof desired === 'object' &&
    certificatesIn(ca.provided?.bundle ?? '').some(
      (ca) => chainsTo(pair.certificate, ca) && chainsTo(desired.certificates[side].certificate, ca),
    )
  );
}

function fingerprintsOf(bundle: string): readonly string[] {
  return certificatesIn(bundle).flatMap((each) => readCertificate(each)?.fingerprint ?? []);
}
