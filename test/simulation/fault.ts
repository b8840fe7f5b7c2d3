/** All external faults and edits, as data. A seed generates a list of them, and the shrinker shortens the list. */

type At = { readonly atMs: number };
type Of = At & { readonly ordinal: number };
type For = { readonly forMs: number };

export type Fault =
  | (At & { readonly kind: 'scale'; readonly replicas: number })
  | (At & { readonly kind: 'delete-set' })
  /**
   * The cluster is deleted and re-created with the same name and volumes. `record` is the new cluster's first phase.
   */
  | (At & { readonly kind: 'recreate'; readonly record: 'Unformed' | 'Blocked' })
  /** A backup is restored into the cluster, and the restore is rolled back after `forMs`. */
  | (At & For & { readonly kind: 'restore' })
  /** A recovery fences all members, and is aborted after `forMs`. */
  | (At & For & { readonly kind: 'hold' })
  | (Of & { readonly kind: 'kill-etcd' | 'kill-agent' | 'kill-leader' })
  | (Of & For & { readonly kind: 'crash-node' | 'pause-etcd' | 'pause-agent' })
  /** etcd is OOM-killed whenever it starts with existing data. */
  | (Of & For & { readonly kind: 'starve-etcd' })
  /** A flag, an image, a certificate or a proxy makes each start fail. With `isShared`, every Pod has it when it restarts. */
  | (Of & For & { readonly kind: 'break-setup'; readonly error: string; readonly isShared: boolean })
  /** The leader marks a connected peer as inactive, or all peers if the leader is the target (etcd-io/etcd#14523). */
  | (Of & { readonly kind: 'inactive-peer' })
  | (Of & { readonly kind: 'delete-pod' })
  | (At & { readonly kind: 'delete-all-pods' })
  | (Of & For & { readonly kind: 'force-delete'; readonly volume: 'kept' | 'shared' | 'lost' })
  | (Of & { readonly kind: 'lose-disk'; readonly how: 'new-volume' | 'wiped' | 'data-only' })
  | (Of & { readonly kind: 'damage-data'; readonly damage: 'etcd-fails' | 'unreadable' | 'too-old' })
  | (Of & { readonly kind: 'damage-marker' })
  | (Of & For & { readonly kind: 'unreadable-volume' })
  /** With `isRecorded`, the operator has recorded the member's applied index, and the agent can read that record. */
  | (Of & For & { readonly kind: 'roll-back-disk'; readonly isRecorded?: true })
  | (Of & For & { readonly kind: 'isolate' | 'deaf' | 'mute' | 'slow' })
  | (At & For & { readonly kind: 'split'; readonly side: number })
  | (At & For & { readonly kind: 'api-outage' | 'dns-outage' })
  | (Of & For & { readonly kind: 'api-cut' | 'dns-hidden' | 'dns-frozen' })
  | (Of & For & { readonly kind: 'dns-astray'; readonly to: number })
  | (Of & For & { readonly kind: 'foreign-answers' })
  | (At & For & { readonly kind: 'record-deleted' })
  | (At & For & { readonly kind: 'lost-answers'; readonly probability: number })
  | (At & For & { readonly kind: 'stale-api'; readonly staleMs: number })
  | (At & For & { readonly kind: 'agent-crashes'; readonly probability: number })
  /** Agents pause for `stillMs` just before they act, as on a frozen or overloaded machine. */
  | (At & For & { readonly kind: 'standstills'; readonly probability: number; readonly stillMs: number });

export type FaultKind = Fault['kind'];

/** The faults of the specified kinds. */
export type FaultOf<K extends FaultKind> = Extract<Fault, { readonly kind: K }>;

/** Formats a fault as one human-readable line. */
export function describeFault(fault: Fault): string {
  const { atMs, kind, ...rest } = fault;
  const details = Object.entries(rest).map(([key, value]) => `${key}=${value}`);
  return `${(atMs / 1_000).toFixed(2).padStart(7)} s  ${kind} ${details.join(' ')}`;
}
