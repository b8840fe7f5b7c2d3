/** Whether an etcd keeps pace: it answers no write before its disk has it, and leads for as long as its heartbeats are in time. */
import type { HttpClient } from '../../runtime/http-client.ts';
import { readMetrics } from './boot-status.ts';

/** Counted since this etcd was started. */
export type EtcdPace = {
  /** Syncs of the write-ahead log to the disk. */
  readonly syncs: number;
  readonly syncSeconds: number;
  /** Heartbeats that a leader sent more than one interval late, one for each follower. */
  readonly lateHeartbeats: number;
};

/** Undefined where etcd does not say. */
export type EtcdPaceApi = { read(signal: AbortSignal): Promise<EtcdPace | undefined> };

/** The page is 160 KB, made from memory. */
const METRICS_TIMEOUT_MS = 500;

/** Reads the etcd whose metrics listener is given. */
export function createEtcdPaceApi(http: HttpClient, metricsUrl: string): EtcdPaceApi {
  return {
    read: async (signal) => {
      const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: METRICS_TIMEOUT_MS }, signal);
      const metrics = readMetrics(answer.kind === 'answered' ? answer.body : '');
      const [syncs, syncSeconds, lateHeartbeats] = [
        'etcd_disk_wal_fsync_duration_seconds_count',
        'etcd_disk_wal_fsync_duration_seconds_sum',
        'etcd_server_heartbeat_send_failures_total',
      ].map((name) => metrics.get(name));
      return syncs === undefined || syncSeconds === undefined || lateHeartbeats === undefined
        ? undefined
        : {
            syncs: Number(syncs),
            syncSeconds: Number(syncSeconds),
            lateHeartbeats: Number(lateHeartbeats),
          };
    },
  };
}
