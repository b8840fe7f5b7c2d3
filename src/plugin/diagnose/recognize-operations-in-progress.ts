/** Recognizes states that are part of a normal operation, so that they are not reported as failures. */
import type { ClusterPhase } from '../../api/types/cluster-status.ts';
import type { TypedCluster } from '../../resources/read/observed-cluster.ts';

const ACTIVITIES: Readonly<Partial<Record<ClusterPhase, string>>> = {
  Creating: 'being created',
  Scaling: 'being scaled',
  Upgrading: 'being upgraded',
  Restoring: 'being restored',
  Migrating: 'being migrated',
  Deleting: 'being deleted',
};

/** Returns the operation in progress, such as `being created`, or undefined if the phase is not transitional. */
export function activityOf({ status }: TypedCluster): string | undefined {
  return ACTIVITIES[status?.phase ?? 'Creating'];
}

/** Returns whether members are expected to be unready. A stuck Pod or a lost quorum is still a problem then. */
export function isInTransition(cluster: TypedCluster): boolean {
  return activityOf(cluster) !== undefined;
}

/** Returns whether the reason of `TLSReady` or `AuthReady` means that the operator is still applying the spec. */
export function isSetupInProgress(reason: string): boolean {
  return reason === 'TLSUnderWay' || reason === 'AuthUnderWay';
}

/** Returns whether `TLSReady` or `AuthReady` is `False` only because the spec does not enable the feature. */
export function isDisabledBySpec(reason: string): boolean {
  return reason === 'PlainText' || reason === 'AuthDisabled';
}
