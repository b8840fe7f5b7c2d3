/** The rules of the hook about volumes, and about the settings that the data on them depends on. Pure. */

import { formationOf } from '../cluster/members/cluster-formation-state.ts';
import { portsOf } from '../resources/chart-annotation.ts';
import type { ChartConfig } from './config.ts';
import type { ReleaseFacts } from './observe-release.ts';

/** Returns why the existing data cannot be used with this kind of volume or this peer port. */
export function checkStoredSettings(config: ChartConfig, release: ReleaseFacts): string | undefined {
  const before = release.recorded ?? release.annotation ?? config;
  const { isEphemeral = false } = before;
  if (isEphemeral !== (config.isEphemeral ?? false)) {
    return `The chart cannot move the data between PVCs and emptyDir volumes. Set persistence.enabled=${!isEphemeral}, or restore a backup into a new release.`;
  }
  const { peer } = portsOf(before);
  return peer === portsOf(config).peer
    ? undefined
    : `The peer port cannot change, because the member list contains it. Set containerPorts.peer=${peer}, or restore a backup into a new release.`;
}

/** An agent calls all members on its own client port. The members publish their client URLs at each start. */
export function checkClientPort(config: ChartConfig, { annotation, pods }: ReleaseFacts): string | undefined {
  const { client } = portsOf(annotation ?? config);
  const remedy = config.isEphemeral
    ? 'uninstall the release, which deletes the data'
    : 'upgrade with replicaCount=0';
  return client === portsOf(config).client || config.size === 0 || pods.length === 0
    ? undefined
    : `The client port cannot change while members run, because the agents could not reach the other members. Set containerPorts.client=${client}, and change service.ports.client instead. Or first ${remedy}, and wait until the Pods are gone.`;
}

export function checkVolumes(config: ChartConfig, release: ReleaseFacts): string | undefined {
  const { name, namespace, restore } = config;
  const { annotation, restores } = release;
  const kubectl = `kubectl --namespace ${namespace}`;
  if (annotation !== undefined && annotation.claimDigest !== config.claimDigest) {
    return `Kubernetes does not allow the persistence values of a StatefulSet to change. To grow the volumes, expand each PVC, run \`${kubectl} delete statefulset ${name} --cascade=orphan\`, and upgrade again.`;
  }
  const willRestore = restore !== null && !restores.history.some(({ name: used }) => used === restore.name);
  if (formationOf(release) !== 'Formed' || volumesLeftBy(release)?.length !== 0 || willRestore) {
    return undefined;
  }
  const remedy = restore === null ? 'set restore.name' : `replace the used restore.name ${restore.name}`;
  return `The cluster ${name} existed before, but its PVCs are gone. Bring back the PVCs, or ${remedy} to restore a backup. To start an empty cluster instead, run \`${kubectl} delete configmap ${name}-formation\`, and install again without restore.name. If Helm still lists the failed release, uninstall it first.`;
}

/** Returns a sentence while Kubernetes deletes all volumes of an uninstalled release, which new Pods cannot use. */
export function awaitDeletedVolumes(release: ReleaseFacts): string | undefined {
  const left = volumesLeftBy(release) ?? [];
  return left.length > 0 && left.every(({ deleting }) => deleting)
    ? `Kubernetes is still deleting ${left.map(({ name }) => name).join(', ')} of the uninstalled release.`
    : undefined;
}

/** Returns whether an uninstall has deleted all data, as the values of that release requested. */
export function wasDeletedOnRequest(release: ReleaseFacts): boolean {
  const { isEphemeral = false, deletesClaims = false } = release.recorded ?? {};
  return (isEphemeral || deletesClaims) && volumesLeftBy(release)?.length === 0;
}

/** Returns a sentence if this change deletes the data of an ephemeral release. Larger clusters copy it to the new Pods. */
export function describeDataLoss(
  { isEphemeral, size, templateDigest }: ChartConfig,
  { annotation, pods }: ReleaseFacts,
): string | undefined {
  const replacesAll = size === 1 && annotation?.templateDigest !== templateDigest;
  return isEphemeral && replacesAll && pods.length > 0
    ? 'This change deletes the last Pod that has the data. All data will be lost, because persistence.enabled is false.'
    : undefined;
}

/** Returns the objects that hold the data of an uninstalled release, or undefined if the release has a StatefulSet. */
function volumesLeftBy({
  statefulSet,
  recorded,
  pods,
  claims,
}: ReleaseFacts): readonly { readonly name: string; readonly deleting: boolean }[] | undefined {
  const volumes = recorded?.isEphemeral ? pods : claims;
  return statefulSet === undefined ? volumes : undefined;
}
