import type { HttpClient } from '../../runtime/http-client.ts';

const ANSWER_MS_MAX = 5_000;

/**
 * Whether the etcd with its metrics at `metricsUrl` sends a snapshot to a client or to a member. One that does not answer may:
 * then it is asked for its status, too, and says nothing there.
 */
export async function isSendingSnapshot(
  http: HttpClient,
  metricsUrl: string,
  signal: AbortSignal,
): Promise<boolean> {
  const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: ANSWER_MS_MAX }, signal);
  return answer.kind === 'answered' && snapshotsUnderWay(answer.body) > 0;
}

/** In its metrics (3.5 to 3.7) streams that clients have begun and that have ended are counted, and those to members that go on. */
export function snapshotsUnderWay(page: string): number {
  const sum = (pattern: RegExp): number =>
    [...page.matchAll(pattern)].reduce((total, [, value]) => total + Number(value), 0);
  return (
    sum(/^grpc_server_started_total\{[^}]*grpc_method="Snapshot"[^}]*\} ([0-9.e+]+)$/gm) -
    sum(/^grpc_server_handled_total\{[^}]*grpc_method="Snapshot"[^}]*\} ([0-9.e+]+)$/gm) +
    sum(/^etcd_network_snapshot_send_inflights_total\{[^}]*\} ([0-9.e+]+)$/gm)
  );
}
