/**
 * How members come from one CA to another. etcd reads the CAs that it trusts once, at its start, and its own certificate
 * at every handshake (3.5–3.7), so that a change takes three steps, each of which every member has to show before the
 * next (F80):
 *
 *     trust both  →  show certificates of the new one  →  trust the new one alone
 */

/** What the members of a cluster report of their certificates; `unknown` if one of them did not report. */
export type MembersReport = {
  /** Whether every etcd has started with exactly the stored CAs. */
  readonly isTrustLoaded: boolean | 'unknown';
  /** Whether every member shows the stored certificates. */
  readonly areLeavesTaken: boolean | 'unknown';
};

export type RotationStep =
  /** There are no members yet that could be cut off, so the new CA is used at once. */
  | { readonly kind: 'begin' }
  | { readonly kind: 'trust-both' }
  | { readonly kind: 'show-new' }
  | { readonly kind: 'trust-new' }
  /** `waitingFor` says what a rotation under way waits for. */
  | { readonly kind: 'rest'; readonly waitingFor?: 'Secret' | 'TrustLoaded' | 'LeavesTaken' | 'Clients' };

export type RotationView = {
  readonly nowMs: number;
  /** When the last step was taken. */
  readonly sinceMs: number;
  readonly members: MembersReport;
};

/** Clients take up what they trust on their own: a kubelet refreshes their files within two minutes. */
export const CLIENTS_MS = 180_000;

/** `kind`, if every member shows the step before it and clients had time to follow. */
export function nextStep(
  kind: 'show-new' | 'trust-new',
  { nowMs, sinceMs, members }: RotationView,
): RotationStep {
  const [isShown, waitingFor] =
    kind === 'show-new'
      ? ([members.isTrustLoaded, 'TrustLoaded'] as const)
      : ([members.areLeavesTaken, 'LeavesTaken'] as const);
  if (isShown !== true) {
    return { kind: 'rest', waitingFor };
  }
  return nowMs - sinceMs < CLIENTS_MS ? { kind: 'rest', waitingFor: 'Clients' } : { kind };
}

/** Whether any of these is on its way or waits for something. */
export function isUnderWay(...steps: readonly RotationStep[]): boolean {
  return steps.some((step) => step.kind !== 'rest' || step.waitingFor !== undefined);
}

/** What happens now, in a clause; undefined if no rotation is under way. */
export function rotationText(step: RotationStep): string | undefined {
  switch (step.kind) {
    case 'begin':
      return undefined;
    case 'trust-both':
      return 'members begin to trust the next one';
    case 'show-new':
      return 'members get certificates of the next one';
    case 'trust-new':
      return 'members stop trusting the previous one';
    case 'rest':
      return step.waitingFor === undefined ? undefined : WAITS[step.waitingFor];
  }
}

const WAITS = {
  Secret: 'its Secret is missing, and has five minutes to come back before another CA is made',
  TrustLoaded: 'waiting until every member has restarted with the trusted CAs',
  LeavesTaken: 'waiting until every member shows its new certificate',
  Clients: 'giving clients time to load the trusted CAs',
} as const;
