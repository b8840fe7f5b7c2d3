/** Reconciles how clients get access: etcd's authentication, and the connection Secrets. */

import type { RequeueAt } from '../../../adapters/controller-runtime/queue/work-queue.ts';
import { isAuthAnnounced, isAuthDesired, mayAuthBeOn } from '../../../cluster/desired-auth-state.ts';
import { clusterIdOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import { isHealthyVoter, isMember, leaderIdOf } from '../../../cluster/members/member-health.ts';
import type { AuthChange } from '../../../model/etcd-auth.ts';
import { objectMetadata } from '../../../resources/object-metadata.ts';
import { memberHostOf, objectNamesOf } from '../../../resources/object-names.ts';
import { PORTS } from '../../../resources/ports.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { isPlain, type TlsMode } from '../../../resources/tls-mode.ts';
import { urlHostOf } from '../../../runtime/ip-address.ts';
import type { AuthMember, AuthOutcome, AuthReconcileRequest } from '../../auth/auth-reconciler.ts';
import type { ConnectionSecretsRequest } from '../../connection/connection-reconciler.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { AuthResult, ClusterPlan } from '../plan/cluster-plan.ts';
import { isMigrating } from '../plan/plan-migration.ts';
import type { ClusterState } from './cluster-state.ts';
import {
  type ClusterTlsOutcome,
  certificateProblem,
  type ReconcileCertificatesDeps,
} from './reconcile-certificates.ts';
import { migrationOwnerUidOf } from './reconcile-migration.ts';
import { blockedBy, CONTINUE, type ReconcileStepResult } from './run-reconcile-steps.ts';

export type ReconcileAuthDeps = {
  readonly state: Pick<ClusterState, 'auth' | 'identities'>;
  readonly requeueAt: RequeueAt;
  readonly certificates: Pick<ReconcileCertificatesDeps, 'clusterDomain' | 'secretsAccess'>;
};

export type ClusterAuthOutcome = {
  /** Undefined if no member could be queried. */
  readonly result: AuthResult | undefined;
  /** The changes that this reconcile made. */
  readonly changes: readonly AuthChange[];
};

/**
 * Reconciles authentication. Contacts no member if authentication is disabled and should stay disabled. While the plan is
 * blocked, the applied users and passwords stay in effect, but users that were added by hand are not removed.
 */
export async function reconcileClusterAuth(
  deps: ReconcileAuthDeps,
  observed: ClusterObservation,
  { version: { version }, blocked, keepsAccess }: Pick<ClusterPlan, 'version' | 'blocked' | 'keepsAccess'>,
  signal: AbortSignal,
): Promise<ClusterAuthOutcome> {
  if (!isAuthDesired(observed) && !mayAuthBeOn(observed)) {
    return { result: { kind: 'off' }, changes: [] };
  }
  const clusterId = clusterIdOf(observed);
  const members = membersToQuery(deps, observed);
  // The users and roles belong to the source of a migration until its last member is removed.
  if (clusterId === undefined || members.length === 0 || isMigrating(observed) || keepsAccess) {
    return { result: undefined, changes: [] };
  }
  if (isAuthDesired(observed) && !isAuthAnnounced(observed)) {
    // First let the status show that authentication is being enabled. If this operator is replaced after enabling it,
    // the next operator then knows that authentication may be on.
    deps.requeueAt(observed.nowMs);
    return { result: { kind: 'held' }, changes: [] };
  }

  const { namespace, name, uid: ownerUid } = observed;
  const names = objectNamesOf(name);
  const auth = isAuthDesired(observed) ? observed.cluster.spec.security?.auth : undefined;
  const request: AuthReconcileRequest = {
    namespace,
    names,
    clusterId,
    members,
    auth: auth && blocked ? { ...auth, unmanaged: 'Keep' } : auth,
    mayEnable: mayEnable(observed),
    metadataOf: (secret) =>
      objectMetadata({ names, namespace, ownerUid, version, spec: observed.cluster.spec }, secret),
    identity: () => deps.state.identities.asRoot(),
  };

  const { outcome, changes, againAtMs } = await deps.state.auth.reconcile(request, signal);
  deps.requeueAt(againAtMs);
  return { result: resultOf(deps, observed, outcome), changes };
}

/** Returns whether all agents use their certificates. After authentication is enabled, they have no other access. */
function mayEnable(observed: ObservedCluster): boolean {
  const mode = observed.statefulSet?.tls.client;
  return (mode === 'tls' || mode === 'optional') && isSettled(observed);
}

/**
 * Returns the healthy voters that accept a client certificate. The leader is first, because the others only forward
 * changes to it.
 */
function membersToQuery(
  { certificates: { clusterDomain } }: ReconcileAuthDeps,
  observed: ClusterObservation,
): readonly AuthMember[] {
  const leaderId = leaderIdOf(observed);
  const names = objectNamesOf(observed.name);
  return observed.pods
    .filter((pod) => pod.tls.client !== 'plain' && isHealthyVoter(observed, pod))
    .toSorted((a, b) => Number(isMember(observed, b, leaderId)) - Number(isMember(observed, a, leaderId)))
    .flatMap(({ name, podIP }) => {
      const clientUrl = clientUrlOf(memberHostOf(names, name, observed.namespace, clusterDomain));
      return podIP === undefined ? [] : { clientUrl, dialUrl: clientUrlOf(urlHostOf(podIP)) };
    });
}

function clientUrlOf(host: string): string {
  return `https://${host}:${PORTS.client}`;
}

function resultOf(
  { certificates: { secretsAccess } }: ReconcileAuthDeps,
  { namespace }: ClusterObservation,
  outcome: AuthOutcome,
): AuthResult | undefined {
  switch (outcome.kind) {
    case 'unknown':
      return undefined;
    case 'forbidden':
    case 'name-taken':
      return { kind: 'blocked', problem: certificateProblem(outcome, namespace, secretsAccess) };
    default:
      return outcome;
  }
}

type ReconcileConnectionsDeps = {
  readonly state: Pick<ClusterState, 'connections'>;
  readonly requeueAt: RequeueAt;
  readonly certificates: Pick<ReconcileCertificatesDeps, 'clusterDomain' | 'secretsAccess'>;
};

type EarlierOutcomes = { readonly tls: ClusterTlsOutcome; readonly auth: ClusterAuthOutcome };

/** Reconciles the connection Secrets, after the certificates and the passwords that they contain. */
export async function reconcileConnections(
  {
    state: { connections },
    requeueAt,
    certificates: { clusterDomain, secretsAccess },
  }: ReconcileConnectionsDeps,
  observed: ClusterObservation,
  plan: Pick<ClusterPlan, 'keepsAccess' | 'size' | 'tls' | 'version'>,
  { tls, auth }: EarlierOutcomes,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace, uid, statefulSet, cluster } = observed;
  const { security, connectionSecret } = cluster.spec;
  // A cluster that has had certificates may have a connection Secret, which must follow the switch to plain text.
  const usesSecrets = !isPlain(plan.tls.mode) || observed.pods.some((pod) => !isPlain(pod.tls));
  if (statefulSet === undefined || (!usesSecrets && connectionSecret === undefined)) {
    return CONTINUE;
  }

  if (auth.changes.length > 0) {
    connections.invalidate();
  }
  const names = objectNamesOf(observed.name);
  const owner = { names, namespace, ownerUid: uid, version: plan.version.version, spec: cluster.spec };
  const request: ConnectionSecretsRequest = {
    names,
    namespace,
    uid,
    clusterDomain,
    // A hibernated cluster keeps one member in the list, because clients reject an empty list.
    size: Math.max(1, plan.size.replicas),
    requiresTls: requiresTls(plan.tls.goal, [statefulSet, ...observed.pods]),
    spec: { ...(security && { security }), ...(connectionSecret && { connectionSecret }) },
    isRenewOnly: plan.keepsAccess,
    metadataOf: (name) =>
      objectMetadata({ ...owner, migrationOwnerUid: migrationOwnerUidOf(observed) }, name),
  };
  const certificates = [tls.available?.trust.client, tls.result?.expiries];

  const outcome = await connections.reconcile(request, certificates, signal);
  switch (outcome.kind) {
    case 'written':
      requeueAt(outcome.againAtMs);
      return CONTINUE;
    case 'failed':
      return { kind: 'failed', why: `the connection Secrets: ${outcome.why}` };
    default:
      return blockedBy(certificateProblem(outcome, namespace, secretsAccess));
  }
}

/** During a switch, the Secrets change as soon as all members accept the new scheme, so that clients can follow in time. */
function requiresTls(goal: TlsMode, users: readonly { readonly tls: TlsMode }[]): boolean {
  const modes = users.map(({ tls }) => tls.client);
  return goal.client === 'tls' ? !modes.includes('plain') : modes.includes('tls');
}
