/**
 * Reads etcd's performance counters. etcd acknowledges a write only after syncing it to disk, and stays leader only
 * while its heartbeats are on time.
 */

import { etcdIdOfHex } from '../../model/member.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { readMetrics } from './startup-status-reader.ts';

/** Cumulative counters since this etcd started. */
export type EtcdPerformanceCounters = {
  /** The number of WAL fsync calls. */
  readonly syncs: number;
  readonly syncSeconds: number;
  /** Heartbeats that a leader sent more than one interval late, counted per follower. */
  readonly lateHeartbeats: number;
  /** The state of the database. */
  readonly backend?: {
    readonly commits: number;
    readonly commitSeconds: number;
    readonly committedIndex: number;
    readonly appliedIndex: number;
    /** Whether a defragmentation or a received snapshot blocks the database. */
    readonly isInMaintenance: boolean;
    readonly cpuSeconds: number;
  };
  /** The number of databases that this process has received from a leader. */
  readonly receivedSnapshots?: number;
  /** The bytes of the raft messages from each member, by ID. A member that has sent nothing is missing. */
  readonly receivedBytes?: ReadonlyMap<string, number>;
  /** The IDs of the members to which etcd has a working raft connection. */
  readonly activePeers?: readonly string[];
  /** The revision of the last compaction, which is 0 if there was none, and the number of keys. */
  readonly store?: { readonly compactRevision: number; readonly keys: number };
};

/** `read` returns undefined if etcd does not report the counters. */
export type EtcdPerformanceApi = { read(signal: AbortSignal): Promise<EtcdPerformanceCounters | undefined> };

/** The response is 160 KB, and is generated from memory. */
const METRICS_TIMEOUT_MS = 500;
const RECEIVED = /^etcd_network_peer_received_bytes_total\{From="([0-9a-f]+)"\} (\S+)$/gm;

const ACTIVE_PEER = /^etcd_network_active_peers\{.*Remote="([0-9a-f]+)".*\} 1$/gm;

/** Creates a reader for the etcd with this metrics listener. */
export function createEtcdPerformanceApi(http: HttpClient, metricsUrl: string): EtcdPerformanceApi {
  return {
    read: async (signal) => {
      const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: METRICS_TIMEOUT_MS }, signal);
      const text = answer.kind === 'answered' ? answer.body : '';
      const metrics = readMetrics(text);
      const [syncs, syncSeconds, lateHeartbeats, compactRevision, keys] = [
        'etcd_disk_wal_fsync_duration_seconds_count',
        'etcd_disk_wal_fsync_duration_seconds_sum',
        'etcd_server_heartbeat_send_failures_total',
        'etcd_debugging_mvcc_compact_revision',
        'etcd_debugging_mvcc_keys_total',
      ].map((name) => metrics.get(name));

      return syncs === undefined || syncSeconds === undefined || lateHeartbeats === undefined
        ? undefined
        : {
            syncs: Number(syncs),
            syncSeconds: Number(syncSeconds),
            lateHeartbeats: Number(lateHeartbeats),
            backend: backendOf(text, metrics),
            receivedSnapshots: sumOf(text, /^etcd_network_snapshot_receive_success\{.*\} (\S+)$/gm),
            receivedBytes: new Map(
              [...text.matchAll(RECEIVED)].map(([, id = '', bytes]) => [id, Number(bytes)]),
            ),
            activePeers: [...text.matchAll(ACTIVE_PEER)].flatMap(([, id = '']) => etcdIdOfHex(id) ?? []),
            // etcd reports -1 before the first compaction, which `readMetrics` skips.
            ...(keys === undefined
              ? {}
              : { store: { compactRevision: Number(compactRevision ?? 0), keys: Number(keys) } }),
          };
    },
  };
}

function backendOf(
  text: string,
  metrics: ReadonlyMap<string, string>,
): Required<EtcdPerformanceCounters>['backend'] {
  const number = (name: string): number => Number(metrics.get(name) ?? 0);
  return {
    commits: number('etcd_disk_backend_commit_duration_seconds_count'),
    commitSeconds: number('etcd_disk_backend_commit_duration_seconds_sum'),
    committedIndex: number('etcd_server_proposals_committed_total'),
    appliedIndex: number('etcd_server_proposals_applied_total'),
    isInMaintenance:
      number('etcd_disk_defrag_inflight') + number('etcd_server_snapshot_apply_in_progress_total') > 0,
    cpuSeconds: sumOf(text, /^process_cpu_seconds_total (\S+)$/gm),
  };
}

function sumOf(text: string, samples: RegExp): number {
  return [...text.matchAll(samples)].reduce((total, [, value]) => total + Number(value), 0);
}
