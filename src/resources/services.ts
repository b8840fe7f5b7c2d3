import type { Labels } from '../api/types/kubernetes.ts';
import type { AppliedObject } from './applied-object.ts';
import { selectorLabelsOf } from './labels.ts';
import { objectMetadata } from './object-metadata.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

type ServicePort = {
  readonly name: string;
  readonly port: number;
  readonly protocol: 'TCP';
  readonly appProtocol: string;
  readonly nodePort?: number;
};

type Service = AppliedObject & {
  readonly apiVersion: 'v1';
  readonly kind: 'Service';
  readonly spec: {
    readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
    readonly clusterIP?: 'None';
    readonly loadBalancerClass?: string;
    readonly loadBalancerSourceRanges?: readonly string[];
    readonly ipFamilies?: readonly ('IPv4' | 'IPv6')[];
    readonly ipFamilyPolicy?: 'SingleStack' | 'PreferDualStack' | 'RequireDualStack';
    readonly publishNotReadyAddresses?: true;
    readonly selector: Labels;
    readonly ports: readonly ServicePort[];
  };
};

/**
 * `appProtocol` is IANA's service name, as Kubernetes wants it. etcd has gRPC and HTTP/1 on one port, so either name
 * would mislead proxies. With a name they do not know, they detect the protocol or leave it alone.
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
 * The DNS names of the members. They are published before a Pod is ready, or members that wait for each other would
 * never find each other.
 */
export function peerService(resolved: ResolvedSpec): Service {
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

/** The address for clients. Only members that can serve are behind it. */
export function clientService(resolved: ResolvedSpec): Service {
  const { names, spec } = resolved;
  const { type = 'ClusterIP', annotations, nodePort, ...balancer } = spec.clientService ?? {};
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: objectMetadata(resolved, names.clientService, 'client', annotations),
    spec: {
      type,
      selector: selectorLabelsOf(names.cluster),
      ports: [{ ...CLIENT_PORT, ...(nodePort === undefined ? {} : { nodePort }) }],
      ...balancer,
      ...familiesOf(resolved),
    },
  };
}

/** Of all Services alike: members that listen on one family are not found under the other. */
function familiesOf({ spec }: ResolvedSpec): Pick<Service['spec'], 'ipFamilies' | 'ipFamilyPolicy'> {
  const { ipFamilies = [], ipFamilyPolicy } = spec;
  // What the API server assumes of a new Service. One that is there would keep its policy, and fail for it.
  const assumed = [undefined, 'SingleStack', 'RequireDualStack'] as const;
  const policy = ipFamilyPolicy ?? assumed[ipFamilies.length];
  return {
    ...(ipFamilies.length === 0 ? {} : { ipFamilies }),
    ...(policy === undefined ? {} : { ipFamilyPolicy: policy }),
  };
}

function portOf(name: string, port: number, appProtocol: string): ServicePort {
  return { name, port, protocol: 'TCP', appProtocol };
}
