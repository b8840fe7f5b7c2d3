/**
 * The steps of a CA rotation. etcd reads its trusted CAs only at startup, but reads its own certificate at every
 * handshake (3.5–3.7). A rotation therefore takes three steps, and every member must confirm a step before the next
 * (F80):
 *
 *     trust both CAs → present certificates from the new CA → trust only the new CA
 */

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

export type RotationView = {
  readonly nowMs: number;
  /** The time of the last step. */
  readonly sinceMs: number;
  readonly members: MembersReport;
};

/** The time that clients get to reload their trusted CAs. The kubelet refreshes mounted files within two minutes. */
export const CLIENT_RELOAD_MS = 180_000;

/** Returns the step `kind` if every member has confirmed the previous step and clients have had time to reload. */
export function nextStep(
  kind: 'show-new' | 'trust-new',
  { nowMs, sinceMs, members }: RotationView,
): RotationStep {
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
