/** The ports of a member. */
export const PORTS = {
  client: 2379,
  peer: 2380,
  /** etcd's probes and metrics. Always plain HTTP. */
  metrics: 2381,
  /** The agent's HTTP API. With TLS, it serves only the endpoints for probes and hooks. */
  agent: 2382,
  /** The agent's TLS endpoints for other agents and the operator. */
  agentTls: 2383,
  /** The agent's metrics. Always plain HTTP. Pods do not declare this port, so that adding it restarted no Pod. */
  agentMetrics: 2386,
} as const;
