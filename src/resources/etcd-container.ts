import { CONTAINER_SECURITY, type Container } from './container.ts';
import { etcdResourcesOf } from './container-resources.ts';
import { etcdProbesOf } from './etcd-probes.ts';
import { DATA_VOLUME } from './names.ts';
import { GATE_FOLDER, GATE_PATH, VOLUME_PATH } from './paths.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { tlsMountsOf } from './tls.ts';
import { GATE_VOLUME } from './volumes.ts';

/** Name of etcd's container, for `kubectl logs` and for programs that read a Pod's status. */
export const ETCD_CONTAINER = 'etcd';

/**
 * etcd, from the official image, which has no shell. It waits on its configuration file, a named pipe, until the
 * agent has decided. Its preStop hook lets the agent leave the cluster or hand over leadership before etcd is
 * stopped.
 */
export function etcdContainer(resolved: ResolvedSpec): Container {
  const { image, spec, version } = resolved;
  const env = spec.podTemplate?.env;
  return {
    name: ETCD_CONTAINER,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['etcd', `--config-file=${GATE_PATH}`],
    // If etcd started without a configuration, it would create its data here; it must not be able to (ADR 0002).
    workingDir: '/',
    ...(env === undefined ? {} : { env }),
    ports: [
      { name: 'client', containerPort: PORTS.client, protocol: 'TCP' },
      { name: 'peer', containerPort: PORTS.peer, protocol: 'TCP' },
      { name: 'metrics', containerPort: PORTS.metrics, protocol: 'TCP' },
    ],
    resources: etcdResourcesOf(spec.resources),
    volumeMounts: [
      { name: DATA_VOLUME, mountPath: VOLUME_PATH },
      { name: GATE_VOLUME, mountPath: GATE_FOLDER, readOnly: true },
      ...tlsMountsOf(resolved, 'etcd'),
    ],
    lifecycle: { preStop: { httpGet: { path: '/leave', port: PORTS.agent } } },
    ...etcdProbesOf(version),
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
}
