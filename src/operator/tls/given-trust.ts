/**
 * Which CAs members trust, and which certificates they show each other, when certificates are given or no longer
 * given.
 */
import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { certificatesIn, isSignedBy, leadsTo, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { type ClusterCa, ownBundleOf } from './cluster-ca.ts';
import { GIVEN_SIDES, type GivenCertificates, type GivenSide } from './given-certificates.ts';
import { planTrust } from './plan-trust.ts';
import type { MembersReport, RotationStep } from './rotation.ts';

/** The certificates in the Secrets of members; undefined if there is none that works. */
export type StoredSides = Readonly<Record<GivenSide, KeyPair | undefined>>;

/**
 * What members shall use in the end: given certificates, or their own. `unknown` if what is given cannot be used:
 * then they keep what they have.
 */
type Wanted = { readonly kind: 'given'; readonly certificates: GivenCertificates } | 'own' | 'unknown';

export type TrustWish = {
  readonly nowMs: number;
  readonly ca: ClusterCa;
  readonly wanted: Wanted;
  readonly stored: StoredSides;
  readonly members: MembersReport;
  /** See `CertificatesOf`. */
  readonly isHeld: boolean;
};

/** Stands for the cluster's own CAs, which are rotated separately. */
const OWN = 'own';

/** The CAs after the next step of the change, and that step. */
export function advanceTrust(wish: TrustWish): {
  readonly ca: ClusterCa;
  readonly step: RotationStep;
} {
  const { nowMs, ca, wanted, stored } = wish;
  const { given } = ca;
  if (wanted === 'unknown' || (wanted === 'own' && given === undefined)) {
    return { ca, step: { kind: 'rest' } };
  }
  const hasNone = GIVEN_SIDES.every((side) => stored[side] === undefined);
  const step = planTrust({
    nowMs,
    trusted: given === undefined && hasNone ? null : trustedNow(ca),
    sinceMs: given?.sinceMs ?? 0,
    wanted: wanted === 'own' ? [OWN] : fingerprintsOf(wanted.certificates.ca),
    shown: {
      isWanted: GIVEN_SIDES.every((side) => isWanted(wish, side)),
      isOfSameCa: GIVEN_SIDES.every((side) => isOfSameCa(wish, side)),
    },
    members: wish.members,
    isHeld: wish.isHeld,
  });
  const next = trustAfter(step, wish);
  return { ca: next === given ? ca : { ...ca, given: next }, step };
}

/** The certificate for `side` after `step`: a given one, one that the operator issues, or the one that is stored. */
export function chooseLeaf(
  { ca, wanted, stored }: TrustWish,
  step: RotationStep,
  side: GivenSide,
): KeyPair | 'own' | 'nothing' {
  const pair = stored[side];
  const isOwn = pair !== undefined && isSignedBy(pair.certificate, ownBundleOf(ca));
  if (typeof wanted === 'object') {
    const isDue = step.kind === 'begin' || step.kind === 'show-new' || pair === undefined;
    return isDue ? wanted.certificates[side] : isOwn ? 'own' : pair;
  }
  if (isOwn || (wanted === 'own' && (pair === undefined || step.kind === 'show-new'))) {
    return 'own';
  }
  return pair ?? 'nothing';
}

function trustAfter(step: RotationStep, { nowMs, ca, wanted }: TrustWish): ClusterCa['given'] {
  const { given } = ca;
  const others = typeof wanted === 'object' ? wanted.certificates.ca : '';
  switch (step.kind) {
    case 'begin':
      return { bundle: others, isWithOwn: false, sinceMs: nowMs };
    case 'trust-both':
      return {
        bundle: union(given?.bundle ?? '', others),
        isWithOwn: given === undefined || given.isWithOwn || wanted === 'own',
        sinceMs: nowMs,
      };
    case 'show-new':
      return given === undefined ? undefined : { ...given, sinceMs: nowMs };
    case 'trust-new':
      return wanted === 'own' ? undefined : { bundle: others, isWithOwn: false, sinceMs: nowMs };
    case 'rest':
      return given;
  }
}

function trustedNow({ given }: ClusterCa): readonly string[] {
  return given === undefined ? [OWN] : [...fingerprintsOf(given.bundle), ...(given.isWithOwn ? [OWN] : [])];
}

function isWanted({ ca, wanted, stored }: TrustWish, side: GivenSide): boolean {
  const pair = stored[side];
  if (pair === undefined) {
    return false;
  }
  return typeof wanted === 'object'
    ? pair.certificate === wanted.certificates[side].certificate && pair.key === wanted.certificates[side].key
    : isSignedBy(pair.certificate, ownBundleOf(ca));
}

/** If nothing is stored, no member can be cut off. */
function isOfSameCa({ ca, wanted, stored }: TrustWish, side: GivenSide): boolean {
  const pair = stored[side];
  if (pair === undefined) {
    return true;
  }
  return (
    typeof wanted === 'object' &&
    certificatesIn(ca.given?.bundle ?? '').some(
      (ca) => leadsTo(pair.certificate, ca) && leadsTo(wanted.certificates[side].certificate, ca),
    )
  );
}

function fingerprintsOf(bundle: string): readonly string[] {
  return certificatesIn(bundle).flatMap((each) => readCertificate(each)?.fingerprint ?? []);
}

function union(...bundles: readonly string[]): string {
  return [...new Set(bundles.flatMap((bundle) => certificatesIn(bundle)))].toSorted().join('');
}
