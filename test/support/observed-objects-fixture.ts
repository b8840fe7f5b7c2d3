/** The Pods, PVCs, StatefulSet and agent reports that make up an observed cluster. */

import type { AgentStatus, AgentStatusMember } from '../../src/model/agent-status.ts';
import { parseEtcdVersion } from '../../src/model/etcd-version.ts';
import type {
  AgentReport,
  ObservedClaim,
  ObservedPod,
  ObservedStatefulSet,
} from '../../src/resources/read/observed-cluster.ts';
import { PLAIN } from '../../src/resources/tls-mode.ts';
import { anAgentStatus } from './agent-status-fixture.ts';

export const NOW_MS = Date.parse('2026-01-02T03:04:05Z');

/** Parses an etcd version, and throws if `text` is invalid. */
export function version(text: string): NonNullable<ReturnType<typeof parseEtcdVersion>> {
  const parsed = parseEtcdVersion(text);
  if (parsed === undefined) {
    throw new Error(`"${text}" is not an etcd version`);
  }
  return parsed;
}

/** Returns one entry of an agent's member list. */
export function aRow(ordinal: number, role?: AgentStatusMember['role']): AgentStatusMember {
  const { name, peerUrl, clientUrl } = anAgentStatus({ ordinal });
  const known = role ?? (ordinal === 0 ? 'Leader' : 'Voter');
  return { id: `a${ordinal}`, name: known === 'Unstarted' ? '' : name, peerUrl, clientUrl, role: known };
}

export function aPod(ordinal: number): ObservedPod {
  return {
    name: `demo-${ordinal}`,
    ordinal,
    uid: `pod-${ordinal}`,
    createdAtMs: NOW_MS - 60_000,
    deleting: false,
    ready: true,
    etcdRuns: true,
    revision: 'r1',
    version: version('3.6.16'),
    nodeName: `node-${ordinal}`,
    podIP: `10.0.0.${ordinal}`,
    tls: PLAIN,
    problem: undefined,
    agent: anAgentReport(anAgentStatus({ ordinal })),
  };
}

/** Returns a recent report from an agent that responds. */
export function anAgentReport(status: AgentStatus, reportedAtMs = NOW_MS - 1_000): AgentReport {
  return { kind: 'heard', status, reportedAtMs, reachable: true };
}

export function aStatefulSet(replicas: number): ObservedStatefulSet {
  return {
    name: 'demo',
    uid: 'set-1',
    replicas,
    updateRevision: 'r1',
    templateVersion: version('3.6.16'),
    tls: PLAIN,
    deleting: false,
    volumesToDelete: [],
  };
}

/** The spec of a PVC, as the API server stores it. */
export const CLAIM_SPEC = {
  accessModes: ['ReadWriteOnce'],
  volumeMode: 'Filesystem',
  storageClassName: 'standard',
  resources: { requests: { storage: '1Gi' } },
};

export function aClaim(ordinal: number): ObservedClaim {
  return {
    name: `data-demo-${ordinal}`,
    ordinal,
    uid: `claim-${ordinal}`,
    deleting: false,
    createdAtMs: NOW_MS - 60_000,
    isNew: true,
    hasVolume: true,
    requestedBytes: 1024 ** 3,
    capacityBytes: 1024 ** 3,
  };
}
