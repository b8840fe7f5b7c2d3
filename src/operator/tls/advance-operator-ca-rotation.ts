/** Creates, rotates and removes the cluster's own CAs, one step at a time. */
import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import type { RotationStep } from './ca-rotation-steps.ts';
import type { CertificateDeps } from './certificate-reconcile-types.ts';
import { type ClusterCa, caFacts, factsOf } from './cluster-ca.ts';
import type { OwnCaView } from './plan-operator-ca-rotation.ts';
import { planOwnCa } from './plan-operator-ca-rotation.ts';

/** An `OwnCaView` with the CAs themselves in place of the facts about them. */
export type OwnCaOptions = Omit<OwnCaView, 'nowMs' | 'stored' | 'provided'> & {
  readonly stored: ClusterCa | undefined;
  readonly provided: KeyPair | 'unknown' | undefined;
};

type Advanced = { readonly ca: ClusterCa; readonly step: RotationStep };

const DAY_MS = 86_400_000;
const CA_LIFE_MS = 3_650 * DAY_MS;

/** Returns the next step, and the CAs after that step. All members must confirm a step before the next. */
export async function advanceOwnCa(deps: CertificateDeps, options: OwnCaOptions): Promise<Advanced> {
  const { stored, provided, request } = options;
  const nowMs = deps.nowMs();
  const step = planOwnCa({
    ...options,
    nowMs,
    stored: stored === undefined ? null : factsOf(stored),
    provided: typeof provided === 'object' ? caFacts(provided) : provided,
  });
  if (stored === undefined) {
    const current = await nextCa(deps, provided, nowMs);
    const unset = { next: undefined, previous: undefined, provided: undefined };
    return { ca: { ...unset, current, sinceMs: nowMs, answered: request }, step };
  }
  return { ca: await applyStep(step, deps, options, stored), step };
}

async function applyStep(
  step: RotationStep,
  deps: CertificateDeps,
  { provided, request }: OwnCaOptions,
  stored: ClusterCa,
): Promise<ClusterCa> {
  const nowMs = deps.nowMs();
  switch (step.kind) {
    case 'trust-both': {
      const next = await nextCa(deps, provided, nowMs);
      // Removing the annotation is not a new request, and the previous request stays answered.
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
 * Returns the user-provided CA, or issues a new CA. Each new CA gets a unique name, so that users and clients can
 * distinguish the CAs in a bundle.
 */
async function nextCa(
  { issuer, random }: CertificateDeps,
  provided: OwnCaOptions['provided'],
  nowMs: number,
): Promise<KeyPair> {
  if (typeof provided === 'object') {
    return provided;
  }
  const suffix = Math.floor(random() * 2 ** 32).toString(16);
  return issuer.ca(`etcd-ca-${suffix.padStart(8, '0')}`, nowMs, CA_LIFE_MS);
}
