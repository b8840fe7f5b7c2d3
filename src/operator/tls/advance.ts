/** The next step of a cluster's CAs: one of each kind at most, since all members have to show it before the next. */
import { type ClusterCa, withKeyOf } from './cluster-ca.ts';
import { advanceTrust, type TrustWish } from './given-trust.ts';
import type { Issuer } from './issuer.ts';
import { advanceOwn } from './own-ca.ts';
import type { MembersReport, RotationStep } from './rotation.ts';
import { withoutKeyOf } from './secret-contents.ts';
import type { Provided } from './source-reader.ts';
import { type Stock, storedSides } from './stock.ts';

type AdvanceDeps = {
  readonly issuer: Pick<Issuer, 'ca'>;
  readonly nowMs: () => number;
  readonly random: () => number;
};

type AdvanceView = {
  readonly stock: Stock;
  readonly provided: Provided;
  readonly members: MembersReport;
  /** Whether the spec names a CA to sign with, even if that cannot be used now. */
  readonly isCaGiven: boolean;
  /** See `CertificatesOf`. */
  readonly request: string;
  readonly isRotated: boolean;
  readonly isHeld: boolean;
  /** See `OwnCaView`. */
  readonly missingSinceMs: number | undefined;
};

export type Advanced = {
  readonly ca: ClusterCa;
  /** `ca` as its Secret is to have it: a given key has its own. */
  readonly kept: ClusterCa;
  /** Whether the Secret has to be written. */
  readonly isToBeStored: boolean;
  readonly step: RotationStep;
  readonly trustStep: RotationStep;
  readonly wish: TrustWish;
};

export async function advance(deps: AdvanceDeps, view: AdvanceView): Promise<Advanced> {
  const { stock, provided, isCaGiven, isHeld, members, missingSinceMs } = view;
  const pair = provided.kind === 'ca' ? provided.pair : undefined;
  const known = stock.ca !== undefined && pair !== undefined ? withKeyOf(stock.ca, pair) : stock.ca;
  const own =
    known !== undefined && isHeld
      ? ({ ca: known, step: { kind: 'rest' } } as const)
      : await advanceOwn(deps, {
          ...view,
          stored: known,
          given: pair ?? (isCaGiven ? 'unknown' : undefined),
        });
  const wish: TrustWish = {
    nowMs: deps.nowMs(),
    ca: own.ca,
    wanted: wantedOf(provided),
    stored: storedSides(stock),
    members,
    isHeld,
  };
  const { ca, step: trustStep } = advanceTrust(wish);
  // While a lost Secret may come back, nothing takes its place.
  const isAwaited = missingSinceMs !== undefined && (isHeld || isSecretAwaited(own.step));
  return {
    ca,
    kept: withoutKeyOf(ca, pair?.certificate),
    isToBeStored: ca !== known || (stock.caFrom !== 'secret' && !isAwaited),
    step: own.step,
    trustStep,
    wish: { ...wish, ca },
  };
}

function isSecretAwaited(step: RotationStep): boolean {
  return step.kind === 'rest' && step.waitingFor === 'Secret';
}

function wantedOf(provided: Provided): TrustWish['wanted'] {
  switch (provided.kind) {
    case 'given':
      return provided;
    case 'unusable':
      return 'unknown';
    default:
      return 'own';
  }
}
