/** Reconciles the certificates of a cluster. */

import type { RequeueAt } from '../../../adapters/controller-runtime/queue/work-queue.ts';
import type { ConditionReason } from '../../../api/condition-reasons.ts';
import { certificateUsersOf } from '../../../cluster/desired-leaves.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { freshStatus, lastStatus } from '../../../cluster/members/member-health.ts';
import { findCondition } from '../../../cluster/status-conditions.ts';
import type { EtcdVersion } from '../../../model/etcd-version.ts';
import { ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { objectMetadata } from '../../../resources/object-metadata.ts';
import { memberHostOf, objectNamesOf } from '../../../resources/object-names.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { isPlain, type ResolvedTls, type TlsMode } from '../../../resources/tls-mode.ts';
import type {
  ClusterCertificateOptions,
  ReconciledCertificates,
} from '../../tls/certificate-reconcile-types.ts';
import type { CertificateOutcome, CertificateReconciler } from '../../tls/certificate-reconciler.ts';
import type { OperatorClientCertificates } from '../../tls/operator-client-certificates.ts';
import { type RotationStep, rotationText } from '../../tls/plan-ca-rotation.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { CertificatesResult, ClusterPlan } from '../plan/cluster-plan.ts';
import { isMigrating } from '../plan/plan-migration.ts';
import { clientSwitchDeadlineMs, needsNoCertificates } from '../plan/plan-tls.ts';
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
  /** Undefined if the cluster needs no certificates. */
  readonly result: CertificatesResult | undefined;
  /** What the Pods need to know about their certificates. Undefined if there are none, or if they are not available. */
  readonly available: ReconciledCertificates | undefined;
};

/** Changing the value of this annotation requests a new CA. */
const ROTATE_ANNOTATION = 'etcd.etcd.io/rotate-authority';

/** Reconciles the certificates for a plan. A blocked plan can last for months, so its certificates are still renewed. */
export async function reconcileClusterCertificates(
  deps: ReconcileCertificatesDeps,
  observed: ClusterObservation,
  { tls, version, blocked }: Pick<ClusterPlan, 'tls' | 'version' | 'blocked'>,
  signal: AbortSignal,
): Promise<ClusterTlsOutcome> {
  const isRenewOnly = blocked !== undefined;
  if (isRenewOnly ? isPlain(tls.mode) : needsNoCertificates(tls)) {
    return { result: undefined, available: undefined };
  }

  const request = { ...certificatesOf(deps, observed, version.version), isRenewOnly };
  const reconciled = await deps.reconciler.reconcile(request, signal);
  if (reconciled.kind !== 'kept') {
    const problem = certificateProblem(reconciled, observed.namespace, deps.secretsAccess);
    // Report the last known expiry times, because certificates still expire while their Secrets cannot be read.
    return {
      result: { problem, rotation: undefined, expiries: deps.reconciler.expiries() },
      available: undefined,
    };
  }

  await deps.identities.setAuthority(reconciled);
  deps.requeueAt(reconciled.againAtMs);
  deps.requeueAt(tls.isForClients ? clientSwitchDeadlineMs(observed) : undefined);

  const { expiries, problem } = reconciled;
  return { result: { problem, rotation: rotationOf(observed, reconciled), expiries }, available: reconciled };
}

function certificatesOf(
  { clusterDomain }: ReconcileCertificatesDeps,
  observed: ClusterObservation,
  version: EtcdVersion,
): Omit<ClusterCertificateOptions, 'isRenewOnly'> {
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
    metadataOf: (secret) =>
      objectMetadata(
        { names, namespace, ownerUid, migrationOwnerUid, version, spec: observed.cluster.spec },
        secret,
      ),
  };
}

/** Returns the TLS settings for new Pods in this mode, or undefined if their certificates are not available. */
export function resolveTls(
  mode: TlsMode,
  { available }: ClusterTlsOutcome,
): ResolvedTls | 'plain' | undefined {
  if (isPlain(mode)) {
    return 'plain';
  }
  return (
    available && {
      client: mode.client,
      peer: mode.peer,
      ...(available.takenNames.length === 0 ? {} : { aside: available.takenNames }),
      trust: { client: available.trust.client, peer: available.trust.peer },
      isPeerNamed: available.ca.provided === undefined,
    }
  );
}

/** A rotation ends when the last member has stopped trusting the old CA, which it does only by restarting. */
function rotationOf(
  observed: ObservedCluster,
  { step, trustStep, trust }: ReconciledCertificates,
): string | undefined {
  const wasRotating = findCondition(observed.cluster.status, 'TLSReady')?.reason === 'ReplacingAuthority';
  const mayTrustOtherCa = (pod: ObservedPod): boolean =>
    lastStatus(pod)?.certificates?.some(
      ({ side, loadedAuthorities }) => side !== 'agent' && (loadedAuthorities ?? trust[side]) !== trust[side],
    ) ??
    (wasRotating && pod.revision !== observed.statefulSet?.updateRevision);
  const restart: readonly RotationStep[] = observed.pods.some(mayTrustOtherCa)
    ? [{ kind: 'rest', waitingFor: 'TrustLoaded' }]
    : [];
  const texts = [step, trustStep].flatMap((each) => rotationText(each) ?? []);
  return (texts.length > 0 ? texts : restart.map(rotationText)).join('; ') || undefined;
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
