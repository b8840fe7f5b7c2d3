/** Reconciles the connection Secrets, after the certificates and the passwords that they contain. */

import { objectMetadata } from '../../../resources/object-metadata.ts';
import type { TlsMode } from '../../../resources/tls-mode.ts';
import { isPlain } from '../../../resources/tls-mode.ts';
import type { ConnectionReconciler } from '../../connection/connection-reconciler.ts';
import type { ConnectionSecretsRequest } from '../../connection/write-connection-secrets.ts';
import { certificateProblem } from './describe-tls-secret-failure.ts';
import type { ClusterAuthOutcome } from './reconcile-auth.ts';
import type { ClusterTlsOutcome, ReconcileCertificatesDeps } from './reconcile-certificates.ts';
import type { ReconcileContext, ReconcileStepResult } from './run-reconcile-steps.ts';
import { blockedBy, CONTINUE } from './run-reconcile-steps.ts';

type ReconcileConnectionsDeps = {
  readonly connections: ConnectionReconciler;
  readonly encryption: Pick<ReconcileCertificatesDeps, 'clusterDomain' | 'secretsAccess'>;
};

type EarlierOutcomes = { readonly tls: ClusterTlsOutcome; readonly auth: ClusterAuthOutcome };

export async function reconcileConnections(
  { connections, encryption: { clusterDomain, secretsAccess } }: ReconcileConnectionsDeps,
  { observed, resolved, plan }: Pick<ReconcileContext, 'observed' | 'resolved' | 'plan'>,
  { tls, auth }: EarlierOutcomes,
  signal: AbortSignal,
): Promise<{ readonly end: ReconcileStepResult; readonly againAtMs?: number }> {
  const { key, namespace, uid, statefulSet } = observed;
  const { security, connectionSecret } = resolved.spec;
  // A cluster that has had certificates may have a connection Secret, which must follow the switch to plain text.
  const usesSecrets = resolved.tls !== undefined || observed.pods.some((pod) => !isPlain(pod.tls));
  if (statefulSet === undefined || (!usesSecrets && connectionSecret === undefined)) {
    return { end: CONTINUE };
  }
  if (auth.changes.length > 0) {
    connections.forget(key);
  }
  const request: ConnectionSecretsRequest = {
    names: resolved.names,
    namespace,
    uid,
    clusterDomain,
    // A hibernated cluster keeps one member in the list, because clients reject an empty list.
    size: Math.max(1, plan.size.replicas),
    requiresTls: requiresTls(tls.result.goal, [statefulSet, ...observed.pods]),
    spec: { ...(security && { security }), ...(connectionSecret && { connectionSecret }) },
    metadataOf: (name) => objectMetadata(resolved, name),
  };
  const certificates = [resolved.tls?.trust.client, tls.result.expiries];
  const outcome = await connections.reconcile(key, request, certificates, signal);
  switch (outcome.kind) {
    case 'written':
      return { end: CONTINUE, againAtMs: outcome.againAtMs };
    case 'failed':
      return { end: { kind: 'failed', why: `the connection Secrets: ${outcome.why}` } };
    default:
      return { end: blockedBy(certificateProblem(outcome, namespace, secretsAccess)) };
  }
}

/** During a switch, the Secrets change as soon as all members accept the new scheme, so that clients can follow in time. */
function requiresTls(goal: TlsMode, users: readonly { readonly tls: TlsMode }[]): boolean {
  const modes = users.map(({ tls }) => tls.client);
  return goal.client === 'tls' ? !modes.includes('plain') : modes.includes('tls');
}
