/**
 * The connections that quorate needs. The NetworkPolicies of the operator and of both charts, the table in the manual
 * and the check of `kubectl etcd doctor` are all derived from this list.
 */

import type { NetworkPolicyPeer, NetworkPolicyPort } from '../adapters/kube/kubernetes-models.ts';
import { ARCHIVE_PORT } from './backup/backup-job-config.ts';
import { PORTS } from './ports.ts';
import { RESTORE_PORT } from './restore/restore-job-config.ts';

/** The ends of a connection, with their names in messages and in the manual. A restore Job is also one of the Jobs. */
export const PARTIES = {
  members: 'members',
  jobs: 'Jobs',
  restore: 'the restore Job',
  sourceCheck: 'the Pod of `migrate --plan`',
  operator: 'the operator',
  clients: 'clients',
  monitoring: 'Prometheus',
  source: 'the source of a migration',
  dns: 'DNS',
  api: 'the API server',
  store: 'the backup store',
} as const;

export type Party = keyof typeof PARTIES;

export type NetworkFlow = {
  readonly from: readonly Party[];
  readonly to: Party;
  /** The ports of the destination Pod, not of its Service. Undefined if they depend on the installation. */
  readonly ports: readonly NetworkPolicyPort[] | undefined;
  readonly purpose: string;
};

const AGENT_PORTS = tcp(PORTS.agent, PORTS.agentTls);
const DNS_PORTS = [53, 5353].flatMap((port) => [{ port, protocol: 'UDP' }, ...tcp(port)]);

/** Probes and hooks are not listed, because a node can always reach its own Pods. */
export const NETWORK_FLOWS: readonly NetworkFlow[] = [
  flow(['clients', 'members', 'jobs', 'operator'], 'members', tcp(PORTS.client), 'The etcd API'),
  flow(['members', 'source'], 'members', tcp(PORTS.peer), 'Replication'),
  flow(['members', 'restore', 'operator'], 'members', AGENT_PORTS, 'The agent API, without and with TLS'),
  flow(['members'], 'restore', tcp(RESTORE_PORT), 'The data of a restore or a recovery'),
  flow(
    ['monitoring'],
    'members',
    tcp(PORTS.metrics, PORTS.agentMetrics),
    'The metrics of etcd and the agent',
  ),
  flow(['monitoring'], 'jobs', tcp(ARCHIVE_PORT), 'The metrics of continuous backup'),
  flow(['monitoring'], 'operator', tcp('metrics'), 'The metrics of the operator'),
  flow(['api'], 'operator', tcp('webhook'), 'The admission webhook, if it is enabled'),
  flow(['members', 'jobs', 'operator'], 'dns', DNS_PORTS, 'Name resolution; OpenShift uses 5353'),
  flow(['members', 'jobs', 'operator'], 'api', tcp(443, 6443, 8443), 'The Kubernetes API'),
  flow(['jobs'], 'store', undefined, 'Backups, including any proxy and cloud identity endpoints'),
  flow(['members', 'jobs', 'sourceCheck'], 'source', undefined, 'The client and peer ports of the source'),
  flow(['source'], 'sourceCheck', tcp(PORTS.peer), 'A test of the route to new members'),
];

function flow(from: readonly Party[], to: Party, ports: NetworkFlow['ports'], purpose: string): NetworkFlow {
  return { from, to, ports, purpose };
}

function tcp(...ports: readonly (number | string)[]): readonly NetworkPolicyPort[] {
  return ports.map((port) => ({ port, protocol: 'TCP' }));
}

/** How a policy selects each party. A party that is omitted gets no rule. */
export type PartyPeers = {
  readonly [party in Party]?: readonly NetworkPolicyPeer[] | 'anywhere' | undefined;
};

type FlowRule = {
  readonly peers: readonly NetworkPolicyPeer[] | undefined;
  readonly ports: NetworkFlow['ports'];
};

/** Returns the ingress rules for Pods that are one of the `parties`. */
export function ingressRules(parties: readonly Party[], peers: PartyPeers) {
  return NETWORK_FLOWS.filter(({ to }) => parties.includes(to))
    .flatMap(({ from, ports }) => ruleFor(from, ports, peers))
    .map(({ peers: from, ports }) => ({ from, ports }));
}

/** Returns the egress rules for the Pods of `party`. */
export function egressRules(party: Party, peers: PartyPeers) {
  const rules = NETWORK_FLOWS.filter(({ from }) => from.includes(party))
    .flatMap(({ to, ports }) => ruleFor([to], ports, peers))
    .map(({ peers: to, ports }) => ({ to, ports }));
  const unlimited = rules.find(({ to, ports }) => to === undefined && ports === undefined);
  return unlimited === undefined ? rules : [unlimited];
}

function ruleFor(
  others: readonly Party[],
  ports: NetworkFlow['ports'],
  peers: PartyPeers,
): readonly FlowRule[] {
  const all = others.flatMap((party): readonly (NetworkPolicyPeer | 'anywhere')[] =>
    [peers[party] ?? []].flat(),
  );
  const selected = all.filter((peer) => peer !== 'anywhere');
  return all.length === 0 ? [] : [{ peers: all.includes('anywhere') ? undefined : selected, ports }];
}

/** No selector can name these parties on every platform. */
export const EXTERNAL_PEERS: PartyPeers = {
  clients: 'anywhere',
  monitoring: 'anywhere',
  dns: 'anywhere',
  api: 'anywhere',
  store: 'anywhere',
};
