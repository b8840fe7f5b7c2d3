/**
 * Gives a Pod access to the etcd binaries of the exact version that its cluster runs, so the quorate image does not
 * need to include them. A container with the etcd image blocks on a pipe that is never written. The other containers
 * access its files through `/proc/PID/root`, as Kubernetes documents for a shared process namespace.
 */
import type { PassThrough } from '../../api/types/kubernetes.ts';
import { pipeInitContainer } from '../agent-container.ts';
import { GATE_DIRECTORY, GATE_PATH } from '../container-paths.ts';
import {
  auxiliaryResources,
  type ConfiguredResources,
  ETCD_BINARIES_RESOURCES,
} from '../container-resources.ts';
import { CONTAINER_SECURITY, type Container } from '../container-spec-types.ts';
import { ETCD_CONTAINER } from '../etcd-container.ts';
import type { ResourceSettings } from '../operator-wide-settings.ts';
import { GATE_VOLUME, gateVolume } from '../pod-volumes.ts';

/** Returns the Pod spec fields that provide the etcd binaries. `task` is the container that uses the binaries. */
export function withEtcdBinaries(
  image: string,
  task: Container,
  {
    settings,
    configuredResources,
  }: { readonly settings: ResourceSettings; readonly configuredResources: ConfiguredResources },
): Readonly<Record<'initContainers' | 'containers', readonly Container[]>> & PassThrough {
  const provider: Container = {
    name: ETCD_CONTAINER,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['etcd', `--config-file=${GATE_PATH}`],
    workingDir: '/',
    resources: auxiliaryResources(ETCD_BINARIES_RESOURCES, configuredResources),
    volumeMounts: [{ name: GATE_VOLUME, mountPath: GATE_DIRECTORY, readOnly: true }],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
  const shared = { shareProcessNamespace: true };
  return settings.sidecarMode === 'native'
    ? {
        ...shared,
        initContainers: [
          pipeInitContainer(settings, configuredResources),
          { ...provider, restartPolicy: 'Always' },
        ],
        containers: [task],
      }
    : {
        ...shared,
        initContainers: [pipeInitContainer(settings, configuredResources)],
        containers: [task, provider],
      };
}

export const ETCD_BINARIES_VOLUMES = [gateVolume];
