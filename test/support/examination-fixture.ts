/** Fixtures for what `kubectl etcd` observes. The default is a healthy cluster of three members. */
import type { EtcdClusterStatus } from '../../src/api/types/cluster-status.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { Condition } from '../../src/api/types/kubernetes.ts';
import type {
  Examination,
  InspectedPod,
  TimelineEntry,
} from '../../src/plugin/inspect/observed-cluster-state.ts';
import { PLAIN } from '../../src/resources/tls-mode.ts';

export const NOW_MS = Date.parse('2026-03-01T12:00:00Z');

/** Returns the Kubernetes timestamp of `seconds` ago. */
export function ago(seconds: number): string {
  return new Date(NOW_MS - seconds * 1_000).toISOString();
}

export function anInspectedPod(ordinal: number, more: Partial<InspectedPod> = {}): InspectedPod {
  return {
    name: `demo-${ordinal}`,
    ordinal,
    uid: `uid-${ordinal}`,
    createdAtMs: NOW_MS - 3_600_000,
    deleting: false,
    ready: true,
    etcdRuns: true,
    revision: undefined,
    version: undefined,
    tls: PLAIN,
    nodeName: `node${ordinal}`,
    podIP: undefined,
    problem: undefined,
    readySinceMs: NOW_MS - 3_500_000,
    isNodeLost: false,
    restarts: 0,
    image: 'quay.io/coreos/etcd:v3.6.16',
    ends: [],
    ...more,
  };
}

export function aCondition(
  type: string,
  status: Condition['status'],
  reason: string,
  message = `${reason}.`,
): Condition {
  return { type, status, reason, message, lastTransitionTime: ago(600) };
}

export function aTimelineEntry(
  subject: string,
  reason: string,
  more: Partial<TimelineEntry> = {},
): TimelineEntry {
  return {
    atMs: NOW_MS - 60_000,
    by: 'kubelet',
    subject,
    reason,
    message: `${reason}.`,
    isWarning: true,
    ...more,
  };
}

type Parts = Partial<Omit<Examination, 'cluster'>> & {
  readonly spec?: EtcdClusterSpec;
  readonly status?: Partial<EtcdClusterStatus>;
};

export function anExamination({ spec, status, ...parts }: Parts = {}): Examination {
  return {
    atMs: NOW_MS,
    cluster: {
      apiVersion: 'etcd.etcd.io/v1alpha1',
      kind: 'EtcdCluster',
      metadata: {
        name: 'demo',
        namespace: 'prod',
        uid: 'uid',
        generation: 1,
        creationTimestamp: ago(3_600),
      },
      spec: { size: 3, ...spec },
      status: {
        phase: 'Running',
        size: 3,
        readyReplicas: 3,
        leader: 'demo-0',
        version: 'v3.6.16',
        targetVersion: 'v3.6.16',
        generation: 1,
        observedGeneration: 1,
        lastUpdateTime: ago(3_000),
        members: [0, 1, 2].map((ordinal) => ({
          name: `demo-${ordinal}`,
          id: `a${ordinal}`,
          clientURL: `http://demo-${ordinal}.demo-peer.prod.svc:2379`,
          peerURL: `http://demo-${ordinal}.demo-peer.prod.svc:2380`,
          role: ordinal === 0 ? ('Leader' as const) : ('Voter' as const),
          ready: true,
          version: '3.6.16',
          reason: 'Serving',
          message: 'Serving.',
        })),
        conditions: [aCondition('Available', 'True', 'QuorumServes')],
        ...status,
      },
    },
    specChangedAtMs: undefined,
    pods: [0, 1, 2].map((ordinal) => anInspectedPod(ordinal)),
    replicas: 3,
    claims: [],
    recentEvents: [],
    backups: [],
    restores: [],
    operators: undefined,
    unseen: [],
    complaints: [],
    storageClasses: [{ name: 'fast', isDefault: true, canGrow: true }],
    policies: [],
    nodes: [],
    ...parts,
  };
}
