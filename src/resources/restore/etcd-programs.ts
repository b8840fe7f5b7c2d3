/**
 * Lends a Pod the programs of etcd, in the very version that its cluster runs: a container of etcd's own image waits on a
 * pipe that nobody writes to, and the others reach its files by `/proc/PID/root`, as Kubernetes describes it for Pods that
 * share their processes. So our image holds none of them.
 */
import type { PassThrough } from '../../api/types/kubernetes.ts';
import { pipeMaker } from '../agent-container.ts';
import { CONTAINER_SECURITY, type Container } from '../container.ts';
import { LENT_RESOURCES, resourcesBesideEtcd, type StatedResources } from '../container-resources.ts';
import { ETCD_CONTAINER } from '../etcd-container.ts';
import { GATE_FOLDER, GATE_PATH } from '../paths.ts';
import type { ResourceSettings } from '../resource-settings.ts';
import { GATE_VOLUME, gateVolume } from '../volumes.ts';

/** What a Pod's spec has more for that; `task` is the container that uses them. */
export function withEtcdPrograms(
  image: string,
  task: Container,
  { settings, stated }: { readonly settings: ResourceSettings; readonly stated: StatedResources },
): Readonly<Record<'initContainers' | 'containers', readonly Container[]>> & PassThrough {
  const lender: Container = {
    name: ETCD_CONTAINER,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['etcd', `--config-file=${GATE_PATH}`],
    workingDir: '/',
    resources: resourcesBesideEtcd(LENT_RESOURCES, stated),
    volumeMounts: [{ name: GATE_VOLUME, mountPath: GATE_FOLDER, readOnly: true }],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
  const shared = { shareProcessNamespace: true };
  return settings.sidecarMode === 'native'
    ? {
        ...shared,
        initContainers: [pipeMaker(settings, stated), { ...lender, restartPolicy: 'Always' }],
        containers: [task],
      }
    : { ...shared, initContainers: [pipeMaker(settings, stated)], containers: [task, lender] };
}

export const LENT_VOLUMES = [gateVolume];
