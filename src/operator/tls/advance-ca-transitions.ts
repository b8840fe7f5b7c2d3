/**
 * Advances a cluster's CA rotation and its switch to or from user-provided certificates. Each advances by at most one
 * step, because all members must confirm a step before the next.
 */

import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import type { CertificateDeps } from './certificate-reconcile-types.ts';
import { type ClusterCa, caFacts, factsOf, withKeyOf, withoutKeyOf } from './cluster-ca.ts';
import { type OwnCaView, planOwnCa, type RotationStep } from './plan-ca-rotation.ts';
import { type StoredSecrets, storedSides } from './read-secrets.ts';
import type { CertificateSourceResult } from './read-user-certificates.ts';
import { advanceTrust, type TrustOptions } from './switch-to-or-from-user-certificates.ts';

type AdvanceView = Omit<OwnCaOptions, 'stored' | 'provided'> & {
  readonly storedSecrets: StoredSecrets;
  readonly sourceResult: CertificateSourceResult;
  /** Whether the spec names a signing CA, even if that CA cannot be used at the moment. */
  readonly isCaProvided: boolean;
  readonly isRenewOnly: boolean;
};

export type AdvancedCas = {
  readonly ca: ClusterCa;
  /** `ca` as it is written to its Secret: without a user-provided key, which stays in the user's Secret. */
  readonly caToStore: ClusterCa;
  /** Whether the CA Secret must be written. */
  readonly isToBeStored: boolean;
  readonly step: RotationStep;
  readonly trustStep: RotationStep;
  readonly trustOptions: TrustOptions;
};

export async function advanceCaTransitions(deps: CertificateDeps, view: AdvanceView): Promise<AdvancedCas> {
  const { storedSecrets, sourceResult, isCaProvided, isRenewOnly, members, missingSinceMs } = view;
  const pair = sourceResult.kind === 'ca' ? sourceResult.pair : undefined;
  const known =
    storedSecrets.ca !== undefined && pair !== undefined
      ? withKeyOf(storedSecrets.ca, pair)
      : storedSecrets.ca;
  const own =
    known !== undefined && isRenewOnly
      ? ({ ca: known, step: { kind: 'rest' } } as const)
      : await advanceOwnCa(deps, {
          ...view,
          stored: known,
          provided: pair ?? (isCaProvided ? 'unknown' : undefined),
        });

  const trustOptions: TrustOptions = {
    nowMs: deps.nowMs(),
    ca: own.ca,
    desired: desiredCertificatesOf(sourceResult),
    stored: storedSides(storedSecrets),
    members,
    isRenewOnly,
  };
  const { ca, step: trustStep } = advanceTrust(trustOptions);

  // A missing Secret is not replaced while it may still be restored.
  const isAwaited = missingSinceMs !== undefined && (isRenewOnly || isSecretAwaited(own.step));
  return {
    ca,
    caToStore: withoutKeyOf(ca, pair?.certificate),
    isToBeStored: ca !== known || (storedSecrets.caFrom !== 'secret' && !isAwaited),
    step: own.step,
    trustStep,
    trustOptions: { ...trustOptions, ca },
  };
}

function isSecretAwaited(step: RotationStep): boolean {
  return step.kind === 'rest' && step.waitingFor === 'Secret';
}

function desiredCertificatesOf(sourceResult: CertificateSourceResult): TrustOptions['desired'] {
  switch (sourceResult.kind) {
    case 'given':
      return sourceResult;
    case 'unusable':
      return 'unknown';
    default:
      return 'own';
  }
}

// Creates, rotates and removes the cluster's own CAs, one step at a time.

/** An `OwnCaView` with the CAs themselves in place of the facts about them. */
type OwnCaOptions = Omit<OwnCaView, 'nowMs' | 'stored' | 'provided'> & {
  readonly stored: ClusterCa | undefined;
  readonly provided: KeyPair | 'unknown' | undefined;
};

type Advanced = { readonly ca: ClusterCa; readonly step: RotationStep };

const DAY_MS = 86_400_000;
const CA_LIFE_MS = 3_650 * DAY_MS;

/** Returns the next step, and the CAs after that step. All members must confirm a step before the next. */
async function advanceOwnCa(deps: CertificateDeps, options: OwnCaOptions): Promise<Advanced> {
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
