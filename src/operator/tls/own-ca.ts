/** Creates, rotates and removes the cluster's own CAs, one step at a time. */
import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { type ClusterCa, caFacts, factsOf } from './cluster-ca.ts';
import type { Issuer } from './issuer.ts';
import { planOwnCa } from './plan-own-ca.ts';
import type { MembersReport, RotationStep } from './rotation.ts';

type OwnCaDeps = {
  readonly issuer: Pick<Issuer, 'ca'>;
  readonly nowMs: () => number;
  readonly random: () => number;
};

type OwnCaWish = {
  readonly stored: ClusterCa | undefined;
  readonly members: MembersReport;
  /** The given CA; `unknown` if it cannot be used now, undefined if the operator makes its own. */
  readonly given: KeyPair | 'unknown' | undefined;
  /** The value of the annotation by which a human asks for another CA. */
  readonly request: string;
  readonly isRotated: boolean;
  /** See `OwnCaView`. */
  readonly missingSinceMs: number | undefined;
};

type Advanced = { readonly ca: ClusterCa; readonly step: RotationStep };

const DAY_MS = 86_400_000;
const CA_LIFE_MS = 3_650 * DAY_MS;

/** The CAs after the next step. All members have to show it before there is another. */
export async function advanceOwn(deps: OwnCaDeps, wish: OwnCaWish): Promise<Advanced> {
  const { stored, given, request } = wish;
  const nowMs = deps.nowMs();
  const step = planOwnCa({
    ...wish,
    nowMs,
    stored: stored === undefined ? null : factsOf(stored),
    given: typeof given === 'object' ? caFacts(given) : given,
  });
  if (stored === undefined) {
    const current = await nextCa(deps, given, nowMs);
    const nothing = { next: undefined, previous: undefined, given: undefined };
    return { ca: { ...nothing, current, sinceMs: nowMs, answered: request }, step };
  }
  return { ca: await after(step, deps, wish, stored), step };
}

async function after(
  step: RotationStep,
  deps: OwnCaDeps,
  { given, request }: OwnCaWish,
  stored: ClusterCa,
): Promise<ClusterCa> {
  const nowMs = deps.nowMs();
  switch (step.kind) {
    case 'trust-both': {
      const next = await nextCa(deps, given, nowMs);
      // Who takes the request away asks for nothing, and has been answered still.
      return { ...stored, next, sinceMs: nowMs, answered: request === '' ? stored.answered : request };
    }
    case 'show-new':
      return stored.next === undefined
        ? stored
        : {
            ...stored,
            current: stored.next,
            next: undefined,
            previous: stored.current.certificate,
            sinceMs: nowMs,
          };
    case 'trust-new':
      return { ...stored, previous: undefined, sinceMs: nowMs };
    default:
      return stored;
  }
}

/**
 * The given CA, or a new one. Each has its own name, since people and clients cannot tell two of the same name apart in
 * a bundle.
 */
async function nextCa(
  { issuer, random }: OwnCaDeps,
  given: OwnCaWish['given'],
  nowMs: number,
): Promise<KeyPair> {
  if (typeof given === 'object') {
    return given;
  }
  const mark = Math.floor(random() * 2 ** 32).toString(16);
  return issuer.ca(`etcd-ca-${mark.padStart(8, '0')}`, nowMs, CA_LIFE_MS);
}
