/**
 * Reads etcd's state before its client port is open, through the metrics listener and the peer port, which open
 * immediately. A learner that received a snapshot may keep its client port closed for 7 s although it is in sync
 * (ADR 0016).
 */
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { etcdIdOfHex } from '../../model/member.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import type { PeerHttp } from './peer-http.ts';

export type BootStatus =
  /** Nothing is listening. */
  | { readonly kind: 'silent' }
  /** A process is listening but did not respond in time. It may be busy or suspended. */
  | { readonly kind: 'late' }
  /** The process is running. Either its role is not known yet, or it is not a learner. */
  | { readonly kind: 'alive'; readonly hasLeader: boolean }
  | { readonly kind: 'learner'; readonly status: EtcdStatus };

export type BootStatusApi = { read(signal: AbortSignal): Promise<BootStatus> };

/** The response is 160 KB, and is generated from memory. */
const METRICS_TIMEOUT_MS = 500;

/** Creates a reader for the etcd with this metrics listener and peer port. */
export function createStartupStatusReader(
  http: HttpClient,
  peers: PeerHttp,
  metricsUrl: string,
  peerUrl: string,
): BootStatusApi {
  return {
    read: async (signal) => {
      const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: METRICS_TIMEOUT_MS }, signal);
      if (answer.kind === 'unknown') {
        return { kind: 'late' };
      }
      if (answer.kind !== 'answered' || answer.status !== 200) {
        return { kind: 'silent' };
      }
      const metrics = readMetrics(answer.body);
      const alive: BootStatus = { kind: 'alive', hasLeader: metrics.get('etcd_server_has_leader') === '1' };
      if (metrics.get('etcd_server_is_learner') !== '1') {
        return alive;
      }
      const list = await peers.localMembers(peerUrl, signal);
      const memberId = etcdIdOfHex(serverIdIn(answer.body));
      if (list.kind === 'unknown' || memberId === undefined) {
        return alive;
      }
      return { kind: 'learner', status: statusOf(metrics, list.value.clusterId, memberId) };
    },
  };
}

function statusOf(
  metrics: ReadonlyMap<string, string>,
  clusterId: EtcdStatus['clusterId'],
  memberId: EtcdStatus['memberId'],
): EtcdStatus {
  const number = (name: string): number => Number(metrics.get(name) ?? 0);
  return {
    clusterId,
    memberId,
    isLearner: true,
    leaderId: null,
    version: '',
    raftTerm: 0n,
    raftIndex: BigInt(number('etcd_server_proposals_committed_total')),
    raftAppliedIndex: BigInt(number('etcd_server_proposals_applied_total')),
    dbSizeBytes: number('etcd_mvcc_db_total_size_in_bytes'),
    dbSizeInUseBytes: number('etcd_mvcc_db_total_size_in_use_in_bytes'),
    errors: [],
    // A learner accepts no writes from clients, so its only proposal is the publication of its name and client URLs.
    ...(number('etcd_server_proposals_pending') > 0 ? { isPublishing: true } : {}),
  };
}

/** Returns the unlabeled samples by name. etcd sets the two `proposals` gauges to raft indexes (3.5–3.7). */
export function readMetrics(metricsText: string): ReadonlyMap<string, string> {
  const metrics = new Map<string, string>();
  for (const match of metricsText.matchAll(/^(etcd_[a-z_]+) ([0-9.e+]+)$/gm)) {
    metrics.set(match[1] ?? '', match[2] ?? '');
  }
  return metrics;
}

export const QUOTA_METRIC = 'etcd_server_quota_backend_bytes';

const REMOTE_TIMEOUT_MS = 5_000;

/** Reads the metrics of a member in another Pod. Returns none if the member does not respond. */
export async function fetchMetrics(
  http: HttpClient,
  clientUrl: string,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const answer = await http.send({ url: `${clientUrl}/metrics`, timeoutMs: REMOTE_TIMEOUT_MS }, signal);
  return readMetrics(answer.kind === 'answered' ? answer.body : '');
}

function serverIdIn(metricsText: string): string {
  return /^etcd_server_id\{server_id="([0-9a-f]+)"\} 1$/m.exec(metricsText)?.[1] ?? '';
}
