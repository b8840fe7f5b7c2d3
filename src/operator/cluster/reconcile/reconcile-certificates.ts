/** Reconciles the certificates of a cluster, and plans the next step of a switch to or from TLS. */

import type { RequeueAt } from '../../../adapters/controller-runtime/queue/work-queue.ts';
import type { ConditionReason } from '../../../api/condition-reasons.ts';
import { mayAuthBeOn } from '../../../cluster/desired-auth-state.ts';
import { certificateUsersOf } from '../../../cluster/desired-leaves.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { isBeforeFirstStart } from '../../../cluster/members/cluster-formation-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import { freshStatus } from '../../../cluster/members/member-health.ts';
import type { EtcdVersion } from '../../../model/etcd-version.ts';
import { ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { objectMetadata } from '../../../resources/object-metadata.ts';
import { memberHostOf, objectNamesOf } from '../../../resources/object-names.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { isPlain, PLAIN, type ResolvedTls, tlsGoalOf } from '../../../resources/tls-mode.ts';
import type {
  ClusterCertificateOptions,
  ReconciledCertificates,
} from '../../tls/certificate-reconcile-types.ts';
import type { CertificateOutcome, CertificateReconciler } from '../../tls/certificate-reconciler.ts';
import type { OperatorClientCertificates } from '../../tls/operator-client-certificates.ts';
import { CLIENT_RELOAD_MS, rotationText } from '../../tls/plan-ca-rotation.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { TlsResult } from '../plan/cluster-plan.ts';
import { isMigrating } from '../plan/plan-migration.ts';
import { needsNoCertificates, planTls, type TlsPlan } from '../plan/plan-tls.ts';
import { migrationOwnerUidOf } from './reconcile-migration.ts';
import { nameTaken } from './run-reconcile-steps.ts';

export type ReconcileCertificatesDeps = {
  readonly reconciler: CertificateReconciler;
  readonly identities: OperatorClientCertificates;
  readonly clusterDomain: string;
  /** The names for the suggested command that grants the operator access to Secrets. */
  readonly secretsAccess: SecretsAccess | undefined;
  readonly requeueAt: RequeueAt;
};

export type ClusterTlsOutcome = {
  readonly result: TlsResult;
  /** The TLS settings for new Pods. Undefined if their certificates are not available. */
  readonly resolved: ResolvedTls | 'plain' | undefined;
};

/** Changing the value of this annotation requests a new CA. */
const ROTATE_ANNOTATION = 'etcd.etcd.io/rotate-authority';

export async function reconcileClusterCertificates(
  deps: ReconcileCertificatesDeps,
  observed: ClusterObservation,
  version: EtcdVersion,
  signal: AbortSignal,
): Promise<ClusterTlsOutcome> {
  const switchDeadlineMs = clientSwitchDeadlineMs(observed);
  const plan = planTls({
    security: observed.cluster.spec.security,
    template: isBeforeFirstStart(observed) ? null : (observed.statefulSet?.tls ?? null),
    isSettled: isSettled(observed),
    modes: observed.pods.map(({ tls }) => tls),
    haveClientsHadTime: observed.nowMs >= switchDeadlineMs,
    mayAuthBeOn: mayAuthBeOn(observed),
  });
  if (needsNoCertificates(plan)) {
    return { result: resultOf(plan), resolved: 'plain' };
  }
  const request = certificatesOf(deps, observed, version);
  const outcome = await reconcileSecrets(deps, observed, plan, request, signal);
  if (plan.isForClients && outcome.resolved !== undefined) {
    deps.requeueAt(switchDeadlineMs);
  }
  return outcome;
}

/**
 * Renews the members' certificates while all other changes are blocked, which can last for months. Returns undefined if
 * the members have no certificates.
 */
export async function renewCertificates(
  deps: ReconcileCertificatesDeps,
  observed: ClusterObservation,
  version: EtcdVersion,
  signal: AbortSignal,
): Promise<ClusterTlsOutcome | undefined> {
  const mode = observed.statefulSet?.tls ?? PLAIN;
  if (isPlain(mode)) {
    return undefined;
  }
  const plan = { mode, goal: tlsGoalOf(observed.cluster.spec.security), isForClients: false };
  const request = { ...certificatesOf(deps, observed, version), isRenewOnly: true };
  return reconcileSecrets(deps, observed, plan, request, signal);
}

async function reconcileSecrets(
  deps: ReconcileCertificatesDeps,
  observed: ClusterObservation,
  plan: TlsPlan,
  request: ClusterCertificateOptions,
  signal: AbortSignal,
): Promise<ClusterTlsOutcome> {
  const reconciled = await deps.reconciler.reconcile(request, signal);
  if (reconciled.kind !== 'kept') {
    const problem = certificateProblem(reconciled, observed.namespace, deps.secretsAccess);
    // Report the last known expiry times, because certificates still expire while their Secrets cannot be read.
    const expiries = deps.reconciler.expiries();
    return { result: { ...resultOf(plan), problem, expiries }, resolved: undefined };
  }
  await deps.identities.setAuthority(reconciled);
  deps.requeueAt(reconciled.againAtMs);
  const { expiries, problem } = reconciled;
  return {
    result: { ...resultOf(plan), problem, rotation: rotationOf(reconciled), expiries },
    resolved: resolveTls(plan, reconciled),
  };
}

/** Returns the deadline for clients to switch, counted from the creation of the newest Pod. */
function clientSwitchDeadlineMs({ pods }: ObservedCluster): number {
  return Math.max(...pods.map(({ createdAtMs }) => createdAtMs), 0) + CLIENT_RELOAD_MS;
}

function resultOf(plan: TlsPlan): TlsResult {
  return { ...plan, problem: undefined, rotation: undefined, expiries: [] };
}

function certificatesOf(
  { clusterDomain }: ReconcileCertificatesDeps,
  observed: ClusterObservation,
  version: EtcdVersion,
): ClusterCertificateOptions {
  const { name, namespace, uid: ownerUid } = observed;
  const names = objectNamesOf(name);
  const migrationOwnerUid = isMigrating(observed) ? migrationOwnerUidOf(observed) : undefined;
  return {
    names,
    namespace,
    clusterDomain,
    tls: observed.cluster.spec.security?.tls ?? {},
    hosts: ordinalsOf(desiredSizeOf(observed)).map((ordinal) =>
      memberHostOf(names, podNameOf(name, ordinal), namespace, clusterDomain),
    ),
    users: certificateUsersOf(observed.cluster.spec.security ?? {}),
    commonMetadata: observed.cluster.spec.commonMetadata,
    request: observed.cluster.metadata.annotations?.[ROTATE_ANNOTATION] ?? '',
    statuses: observed.pods.map((pod) => freshStatus(observed, pod)),
    isInUse: observed.pods.some(({ etcdRuns, tls }) => etcdRuns && !isPlain(tls)),
    isRenewOnly: false,
    metadataOf: (secret) =>
      objectMetadata(
        { names, namespace, ownerUid, migrationOwnerUid, version, spec: observed.cluster.spec },
        secret,
      ),
  };
}

function resolveTls(
  { mode }: TlsPlan,
  { trust, ca, takenNames }: ReconciledCertificates,
): ResolvedTls | 'plain' {
  const { client, peer } = trust;
  const { aside: _, ...bare } = mode;
  return isPlain(mode)
    ? 'plain'
    : {
        ...bare,
        ...(takenNames.length === 0 ? {} : { aside: takenNames }),
        trust: { client, peer },
        isPeerNamed: ca.provided === undefined,
      };
}

function rotationOf({ step, trustStep }: ReconciledCertificates): string | undefined {
  return [step, trustStep].flatMap((each) => rotationText(each) ?? []).join('; ') || undefined;
}

/** The names for a RoleBinding that lets the operator manage Secrets in a namespace. */
export type SecretsAccess = {
  readonly clusterRole: string;
  /** `NAMESPACE:NAME`. */
  readonly serviceAccount: string;
};

/** Returns the problem to report in the status when the certificate Secrets could not be reconciled. */
export function certificateProblem(
  failure: Exclude<CertificateOutcome, ReconciledCertificates>,
  namespace: string,
  access: SecretsAccess | undefined,
): Problem<ConditionReason> {
  switch (failure.kind) {
    case 'unusable':
      return failure.problem;
    case 'forbidden':
      return {
        reason: 'SecretsForbidden',
        message: `The operator is not permitted to access Secrets in namespace ${namespace}, because its RoleBinding is missing. To grant access, ${bindingText(namespace, access)}`,
      };
    case 'name-taken':
      return nameTaken(`Secret ${failure.secret}`);
    case 'failed':
      return {
        reason: 'CertificatesDelayed',
        message: `Failed to read or write the certificate Secrets (${failure.why}). The operator keeps retrying.`,
      };
  }
}

/** Returns how to grant the operator access, as a command if the names are known. */
function bindingText(namespace: string, access: SecretsAccess | undefined): string {
  return access === undefined
    ? 'bind the ServiceAccount of the operator to a Role in that namespace with the verbs get, create, update and delete on secrets.'
    : `run: kubectl --namespace ${namespace} create rolebinding ${access.clusterRole} --clusterrole=${access.clusterRole} --serviceaccount=${access.serviceAccount}`;
}
