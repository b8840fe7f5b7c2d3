/**
 * Reads the version and the membership from etcd's peer port. These endpoints need neither a quorum nor etcd authentication,
 * only peer TLS (etcd 3.5–3.7).
 */
import * as v from 'valibot';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import { type EtcdId, etcdIdOfDecimal, etcdIdOfHex, type Member } from '../../model/member.ts';
import type { PeerContact } from '../../model/member-list-query-result.ts';
import type { HttpClient, HttpClientResult } from '../../runtime/http-client.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { Answer, MemberList } from './member-api.ts';
import { encodeMessage } from './protobuf-writer.ts';

export type PeerHttp = {
  /** Probes the peer port at `peerUrl`. */
  contact(peerUrl: string, signal: AbortSignal): Promise<PeerContact>;
  /**
   * Returns the cluster version that the member has applied, or undefined if there is none yet or the request fails.
   */
  clusterVersion(peerUrl: string, signal: AbortSignal): Promise<EtcdVersion | undefined>;
  /** Returns the member's local list. It may be stale, so it never proves that a member is absent. */
  localMembers(peerUrl: string, signal: AbortSignal): Promise<Answer<MemberList>>;
  /**
   * Returns whether the member at `peerUrl` has a record that `memberId` was removed, or has never known that ID. etcd
   * keeps removed IDs permanently, but a restore from a snapshot drops them. Undefined in any other case.
   */
  wasRemoved(peerUrl: string, ids: MemberIds, signal: AbortSignal): Promise<boolean | undefined>;
  /**
   * Sends `leader` the raft message with which a follower forwards a leadership transfer. With authentication, the call
   * `MoveLeader` first reads the database, and so blocks while a commit is stalled. There is no result to wait for.
   */
  requestTransfer(peerUrl: string, leader: MemberIds, target: EtcdId, signal: AbortSignal): Promise<void>;
};

type MemberIds = { readonly clusterId: EtcdId; readonly memberId: EtcdId };

/** A running etcd responds in a few milliseconds. A starting etcd accepts the connection but does not respond. */
const PEER_TIMEOUT_MS = 400;

const MSG_TRANSFER_LEADER = 13n;

const versionSchema = v.object({ etcdserver: v.string(), etcdcluster: v.optional(v.string(), '') });

/**
 * `encoding/json` writes the 64-bit IDs as numbers, which JSON.parse would round, so they are quoted before parsing.
 */
const membersSchema = v.array(
  v.object({
    id: v.string(),
    name: v.optional(v.string(), ''),
    peerURLs: v.array(v.string()),
    clientURLs: v.optional(v.nullable(v.array(v.string())), null),
    isLearner: v.optional(v.boolean(), false),
  }),
);

/** Creates an HTTP client for peer ports. */
export function createPeerHttp(http: HttpClient): PeerHttp {
  const get = (url: string, signal: AbortSignal): Promise<HttpClientResult> =>
    http.send({ url, timeoutMs: PEER_TIMEOUT_MS }, signal);
  return {
    contact: async (peerUrl, signal) => contactOf(await get(`${peerUrl}/version`, signal)),
    clusterVersion: async (peerUrl, signal) => clusterVersionOf(await get(`${peerUrl}/version`, signal)),
    localMembers: async (peerUrl, signal) => membersOf(await get(`${peerUrl}/members`, signal)),
    requestTransfer: async (peerUrl, { clusterId, memberId }, target, signal) => {
      // raftpb.Message: type, to and from.
      const body = encodeMessage([
        [1, MSG_TRANSFER_LEADER],
        [2, BigInt(`0x${memberId}`)],
        [3, BigInt(`0x${target}`)],
      ]);
      const headers = raftHeadersOf(clusterId);
      await http.send(
        { method: 'POST', url: `${peerUrl}/raft`, headers, body, timeoutMs: PEER_TIMEOUT_MS },
        signal,
      );
    },
    wasRemoved: async (peerUrl, { clusterId, memberId }, signal) => {
      // A restarting member makes this request too. Without the header X-Raft-To, etcd never opens the stream.
      const url = `${peerUrl}/raft/stream/message/${memberId}`;
      const headers = raftHeadersOf(clusterId);
      const answer = await http.send({ url, headers, timeoutMs: PEER_TIMEOUT_MS }, signal);
      const isEtcd = answer.kind === 'answered' && answer.header('x-etcd-cluster-id') === clusterId;
      return isEtcd && [404, 410].includes(answer.status) ? answer.status === 410 : undefined;
    },
  };
}

function raftHeadersOf(clusterId: EtcdId): Readonly<Record<string, string>> {
  return { 'x-etcd-cluster-id': clusterId, 'x-server-version': '3.4.0' };
}

function contactOf(answer: HttpClientResult): PeerContact {
  switch (answer.kind) {
    case 'refused':
      return { kind: 'refuses' };
    case 'unresolved':
      return { kind: 'unresolved' };
    case 'unknown':
      return { kind: 'silent' };
    case 'answered': {
      const parsed = v.safeParse(versionSchema, parseJson(answer.body));
      const clusterMinor = clusterVersionOf(answer)?.minor;
      return parsed.success
        ? {
            kind: 'answers',
            etcdVersion: parsed.output.etcdserver,
            clusterMinor,
          }
        : { kind: 'misdirected', why: `the server at that address is not etcd (HTTP ${answer.status})` };
    }
  }
}

/** Returns undefined while etcd has no cluster version and reports `not_decided` (3.5–3.7). */
function clusterVersionOf(answer: HttpClientResult): EtcdVersion | undefined {
  const parsed = answer.kind === 'answered' ? v.safeParse(versionSchema, parseJson(answer.body)) : undefined;
  return parsed?.success === true ? parseEtcdVersion(parsed.output.etcdcluster) : undefined;
}

function membersOf(answer: HttpClientResult): Answer<MemberList> {
  if (answer.kind !== 'answered') {
    return { kind: 'unknown', why: answer.kind === 'refused' ? 'connection refused' : answer.why };
  }
  const clusterId = etcdIdOfHex(answer.header('x-etcd-cluster-id'));
  const parsed = v.safeParse(membersSchema, parseJson(answer.body.replace(/"id":\s*([0-9]+)/g, '"id":"$1"')));
  if (answer.status !== 200 || clusterId === undefined || !parsed.success) {
    return { kind: 'unknown', why: `the response is not a member list (HTTP ${answer.status})` };
  }
  const members: Member[] = [];
  for (const wire of parsed.output) {
    const id: EtcdId | undefined = etcdIdOfDecimal(wire.id);
    if (id !== undefined) {
      const { name, isLearner } = wire;
      members.push({ id, name, isLearner, peerUrls: wire.peerURLs, clientUrls: wire.clientURLs ?? [] });
    }
  }
  return { kind: 'answered', value: { clusterId, members } };
}
