import type { HttpClient } from '../../runtime/http-client.ts';

const RESPONSE_MS_MAX = 5_000;

/**
 * Returns whether the etcd at `metricsUrl` is sending a snapshot to a client or a member. Returns false if etcd does
 * not respond. It might still be sending, but the caller's status request then fails too.
 */
export async function isSendingSnapshot(
  http: HttpClient,
  metricsUrl: string,
  signal: AbortSignal,
): Promise<boolean> {
  const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: RESPONSE_MS_MAX }, signal);
  return answer.kind === 'answered' && countSnapshotsInProgress(answer.body) > 0;
}

/**
 * Counts the snapshots in progress from etcd's metrics (3.5 to 3.7): client streams started, minus client streams
 * finished, plus in-flight transfers to members.
 */
export function countSnapshotsInProgress(metricsText: string): number {
  const sum = (pattern: RegExp): number =>
    [...metricsText.matchAll(pattern)].reduce((total, [, value]) => total + Number(value), 0);
  return (
    sum(/^grpc_server_started_total\{[^}]*grpc_method="Snapshot"[^}]*\} ([0-9.e+]+)$/gm) -
    sum(/^grpc_server_handled_total\{[^}]*grpc_method="Snapshot"[^}]*\} ([0-9.e+]+)$/gm) +
    sum(/^etcd_network_snapshot_send_inflights_total\{[^}]*\} ([0-9.e+]+)$/gm)
  );
}
