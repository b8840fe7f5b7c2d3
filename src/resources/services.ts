import type { Service, ServicePort, ServiceSpec } from '../adapters/kube/kubernetes-models.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { selectorLabelsOf } from './labels.ts';
import { objectMetadata } from './object-metadata.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/**
 * `appProtocol` is an IANA service name, as Kubernetes requires. etcd serves gRPC and HTTP/1 on one port, so either of
 * those names would mislead proxies. Given an unknown name, proxies detect the protocol or pass the traffic through.
 */
const CLIENT_PORT = portOf('client', PORTS.client, 'etcd-client');

const PEER_PORTS: readonly ServicePort[] = [
  portOf('peer', PORTS.peer, 'etcd-server'),
  CLIENT_PORT,
  portOf('metrics', PORTS.metrics, 'http'),
  portOf('agent', PORTS.agent, 'http'),
];

const AGENT_TLS_PORT = portOf('agent-tls', PORTS.agentTls, 'https');

/**
 * Builds the headless Service that provides the members' DNS names. The names are published before a Pod is ready,
 * because members that wait for each other could otherwise never connect.
 */
export function peerService(resolved: ResolvedSpec): AppliedObject<Service> {
  const { names } = resolved;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: objectMetadata(resolved, names.peerService, 'peer'),
    spec: {
      type: 'ClusterIP',
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: selectorLabelsOf(names.cluster),
      ports: [...PEER_PORTS, ...(resolved.tls === undefined ? [] : [AGENT_TLS_PORT])],
      ...familiesOf(resolved),
    },
  };
}

/** Builds the Service for clients. Only ready members are its endpoints. */
export function clientService(resolved: ResolvedSpec): AppliedObject<Service> {
  const { names, spec } = resolved;
  const { type = 'ClusterIP', annotations, nodePort, ...balancer } = spec.clientService ?? {};
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: objectMetadata(resolved, names.clientService, 'client', annotations),
    spec: {
      type,
      selector: selectorLabelsOf(names.cluster),
      ports: [{ ...CLIENT_PORT, nodePort }],
      ...balancer,
      ...familiesOf(resolved),
    },
  };
}

/**
 * Returns the IP family settings. All Services use the same, because members are reachable only on the family they
 * listen on.
 */
function familiesOf({ spec }: ResolvedSpec): Pick<ServiceSpec, 'ipFamilies' | 'ipFamilyPolicy'> {
  const { ipFamilies = [], ipFamilyPolicy } = spec;
  // The policy that the API server infers for a new Service. It is set explicitly, because an existing Service would
  // keep its old policy and the update would fail.
  const inferred = [undefined, 'SingleStack', 'RequireDualStack'] as const;
  const policy = ipFamilyPolicy ?? inferred[ipFamilies.length];
  return {
    ipFamilies: ipFamilies.length === 0 ? undefined : ipFamilies,
    ipFamilyPolicy: policy,
  };
}

/**
 * Makes the default policy explicit, because a Service keeps its policy if an update omits it. This would also revert
 * the policy of another tool, so it is only for a Service whose policy came from the spec.
 */
export function withFamilyPolicy<T extends AppliedObject & Pick<Service, 'spec'>>(service: T): T {
  const { ipFamilyPolicy = 'SingleStack', ...spec } = service.spec ?? {};
  return { ...service, spec: { ...spec, ipFamilyPolicy } };
}

function portOf(name: string, port: number, appProtocol: string): ServicePort {
  return { name, port, protocol: 'TCP', appProtocol };
}
