/** The values for ports, Services and monitoring. */

import { PORTS } from '../../../src/resources/ports.ts';
import type { Rows } from './rows.ts';
import { ignored, MAP, optional, PORT, SWITCHED, section, TEXTS, value } from './rows.ts';

const SEPARATE_METRICS_PORT = 9090;
const NODE_PORT = { format: ['^[0-9]{1,5}$', 'a port'] } as const;
const PLAIN_METRICS = 'The metrics port always serves plain HTTP.';

export const NETWORK_VALUES: Rows = {
  clusterDomain: value('cluster.local', 'The DNS domain of the Kubernetes cluster.', {
    format: ['^[-a-z0-9]+(\\.[-a-z0-9]+)*$', 'a DNS domain, such as cluster.local'],
  }),
  containerPorts: section('The ports of etcd.', {
    client: value(PORTS.client, 'The client port. It can change only while no member runs.', PORT),
    peer: value(PORTS.peer, 'The peer port. It cannot change after the installation.', PORT),
    metrics: value(
      SEPARATE_METRICS_PORT,
      'The metrics port, if `metrics.useSeparateEndpoint` is true.',
      PORT,
    ),
  }),
  service: section('The Service `NAME`, which clients use.', {
    enabled: value(true, 'Whether to create the Service. `NAME-connection` names it in either case.'),
    type: value('ClusterIP', 'The type of the Service.', {
      choices: ['ClusterIP', 'NodePort', 'LoadBalancer'],
    }),
    annotations: value({}, 'Annotations for the Service.', MAP),
    ports: section('The ports of the Service.', {
      client: value(PORTS.client, 'The client port.', PORT),
      peer: value(
        PORTS.peer,
        'The peer port. A `NodePort` or `LoadBalancer` has it only if `nodePorts.peer` is set.',
        PORT,
      ),
      metrics: value(
        SEPARATE_METRICS_PORT,
        'The metrics port, if `metrics.useSeparateEndpoint` is true.',
        PORT,
      ),
    }),
    port: optional(
      'integer',
      'An additional client port. Bitnami’s charts before 6.13 use this name for `ports.client`.',
      PORT,
    ),
    peerPort: ignored('Members do not connect through this Service. Use `service.ports.peer`.', PORTS.peer),
    nodePorts: section('Node ports, for the other types.', {
      client: value('', 'The node port for clients.', NODE_PORT),
      peer: value('', 'The node port for the peer port.', NODE_PORT),
      metrics: value('', 'The node port for metrics.', NODE_PORT),
      clientPort: optional('text', 'An older name of `client`.', NODE_PORT),
      peerPort: optional('text', 'An older name of `peer`.', NODE_PORT),
    }),
    clientPortNameOverride: value('', 'Replaces the port name `client` in both Services.'),
    peerPortNameOverride: value('', 'Replaces the port name `peer` in both Services.'),
    metricsPortNameOverride: value('', 'Replaces the port name `metrics` in both Services.'),
    extraPorts: value([], 'Additional ports, for example of a sidecar.'),
    clusterIP: value('', 'A fixed address, or `None`.'),
    externalIPs: value([], 'External addresses of the Service.', TEXTS),
    externalTrafficPolicy: value('', '`Cluster` or `Local`, for the other types.', {
      choices: ['Cluster', 'Local'],
    }),
    loadBalancerIP: value('', 'The address of the load balancer.'),
    loadBalancerClass: value('', 'The class of the load balancer.'),
    loadBalancerSourceRanges: value([], 'The networks that the load balancer accepts.', TEXTS),
    sessionAffinity: value('', '`None` or `ClientIP`.', { choices: ['None', 'ClientIP'] }),
    sessionAffinityConfig: value({}, 'The settings of the session affinity.'),
    headless: section('The Service `NAME-headless`.', {
      annotations: value({}, 'Annotations for that Service.', MAP),
    }),
  }),
  metrics: section(
    `Monitoring. etcd serves its metrics on port ${PORTS.metrics}, and the agent on port ${PORTS.agentMetrics}.`,
    {
      enabled: value(false, 'Whether to add the `prometheus.io` annotations to the Pods.'),
      podAnnotations: value({}, 'Replaces or extends those annotations.', MAP),
      useSeparateEndpoint: value(
        false,
        'Whether to serve the metrics of etcd on `containerPorts.metrics` instead, and through the Service.',
      ),
      podMonitor: section(
        'A PodMonitor for the Prometheus Operator.',
        {
          enabled: value(false, 'Whether to create the PodMonitor.'),
          namespace: value('', 'Its namespace. The default is that of the release.'),
          interval: value('30s', 'The scrape interval.'),
          scrapeTimeout: value('', 'The scrape timeout.'),
          additionalLabels: value({}, 'Labels for the PodMonitor.', MAP),
          relabelings: value([], 'Additional relabelings.'),
          scheme: ignored(PLAIN_METRICS, 'http'),
          tlsConfig: ignored(PLAIN_METRICS),
        },
        SWITCHED,
      ),
      prometheusRule: section(
        'Alerts for quorum loss, members that are down, the quota, slow disks, leader changes, failed backups and expiring certificates. They need the PodMonitor.',
        {
          enabled: value(false, 'Whether to create the PrometheusRule.'),
          namespace: value('', 'Its namespace. The default is that of the release.'),
          additionalLabels: value({}, 'Labels for the PrometheusRule.', MAP),
          rules: value([], 'Additional rules.'),
          runbooks: value(
            'docs/runbooks',
            'The URL at which you publish `docs/runbooks`. It is the prefix of each `runbook_url`.',
          ),
        },
        SWITCHED,
      ),
    },
  ),
};
