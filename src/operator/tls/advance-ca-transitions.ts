/**
 * Advances a cluster's CA rotation and its switch to or from user-provided certificates. Each advances by at most one
 * step, because all members must confirm a step before the next.
 */

import type { OwnCaOptions } from './advance-operator-ca-rotation.ts';
import { advanceOwnCa } from './advance-operator-ca-rotation.ts';
import type { RotationStep } from './ca-rotation-steps.ts';
import type { CertificateDeps } from './certificate-reconcile-types.ts';
import { type ClusterCa, withKeyOf } from './cluster-ca.ts';
import { withoutKeyOf } from './parse-and-build-tls-secrets.ts';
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

export async function advanceCas(deps: CertificateDeps, view: AdvanceView): Promise<AdvancedCas> {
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
