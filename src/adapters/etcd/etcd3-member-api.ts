import type { Etcd3 } from 'etcd3';
import { decimalOf, type EtcdId, etcdIdOfDecimal, type Member } from '../../model/member.ts';
import { refusalIn } from './classify-error.ts';
import { type MemberCall, type Requester, requesterFor } from './etcd3-call.ts';
import type { Etcd3Clients } from './etcd3-clients.ts';
import type { Answer, ChangeOutcome, MemberApi, MemberList } from './member-api.ts';

/**
 * A list is served from memory, or after one round trip through the leader. In a healthy cluster it takes milliseconds.
 */
const LIST_DEADLINE_MS = 1_000;
/**
 * raft silently drops a change that follows an election or another change too closely, and the call then hangs until
 * its deadline. A healthy call takes milliseconds (measured: 0.5 s plus a retry is faster than waiting 10 s).
 */
const CHANGE_DEADLINE_MS = 1_000;

/** Committing an entry takes milliseconds. A leader that removed itself never responds. */
const FLUSH_DEADLINE_MS = 500;
/** `AlarmRequest.AlarmAction` and `AlarmType.NONE` of etcd's rpc.proto. */
const ALARM_GET = 0;
const ALARM_NONE = 0;

/** Implements `MemberApi` over gRPC. Never retries a call. */
export function createEtcd3MemberApi(clients: Etcd3Clients, listDeadlineMs = LIST_DEADLINE_MS): MemberApi {
  const change = async (
    clientUrl: string,
    signal: AbortSignal,
    call: MemberCall<unknown>,
  ): Promise<ChangeOutcome> =>
    outcomeOf(await requesterFor(clients, clientUrl, signal)(call, CHANGE_DEADLINE_MS));
  return {
    listMembers: async (clientUrl, linearizable, signal) => {
      const request = requesterFor(clients, clientUrl, signal);
      return listOf(
        await request(
          ({ cluster }, options) => cluster.memberList({ linearizable }, options),
          listDeadlineMs,
        ),
      );
    },
    addLearner: (clientUrl, peerUrl, signal) =>
      change(clientUrl, signal, (client, options) =>
        client.cluster.memberAdd({ peerURLs: [peerUrl], isLearner: true }, options),
      ),
    promote: (clientUrl, memberId, signal) =>
      change(clientUrl, signal, (client, options) =>
        client.cluster.memberPromote({ ID: decimalOf(memberId) }, options),
      ),
    remove: async (clientUrl, memberId, signal) => {
      const outcome = await change(clientUrl, signal, (client, options) =>
        client.cluster.memberRemove({ ID: decimalOf(memberId) }, options),
      );
      if (outcome.kind === 'done') {
        await flushChanges(requesterFor(clients, clientUrl, signal));
      }
      return outcome;
    },
    flushChanges: (clientUrl, signal) => flushChanges(requesterFor(clients, clientUrl, signal)),
    updatePeerUrl: (clientUrl, memberId, peerUrl, signal) =>
      change(clientUrl, signal, (client, options) =>
        client.cluster.memberUpdate({ ID: decimalOf(memberId), peerURLs: [peerUrl] }, options),
      ),
    moveLeader: (leaderUrl, target, signal) =>
      change(leaderUrl, signal, (client, options) =>
        client.maintenance.moveLeader({ targetID: decimalOf(target) }, options),
      ),
  };
}

/**
 * Makes the member persist its commit index, by listing alarms, which is a no-op raft entry (3.5–3.7). If one of two
 * voters is removed and the other is killed before it has persisted the commit, the survivor waits indefinitely for the
 * removed member's vote (measured on 3.6.16, one second after the removal). The membership change is in effect even if
 * this call fails.
 */
async function flushChanges(request: Requester): Promise<boolean> {
  const answer = await request(
    ({ maintenance }, options) => maintenance.alarm({ action: ALARM_GET, alarm: ALARM_NONE }, options),
    FLUSH_DEADLINE_MS,
  );
  return answer.kind === 'answered';
}

type WireList = Awaited<ReturnType<Etcd3['cluster']['memberList']>>;

function listOf(result: Answer<WireList>): Answer<MemberList> {
  if (result.kind === 'unknown') {
    return result;
  }
  const clusterId = etcdIdOfDecimal(result.value.header.cluster_id);
  const members = result.value.members.map(memberOf);
  return clusterId === undefined || members.includes(undefined)
    ? { kind: 'unknown', why: 'etcd returned an invalid member list, with an ID of zero' }
    : { kind: 'answered', value: { clusterId, members: members.filter((member) => member !== undefined) } };
}

type WireMember = WireList['members'][number];

function memberOf(wire: WireMember): Member | undefined {
  const id: EtcdId | undefined = etcdIdOfDecimal(wire.ID);
  return id === undefined
    ? undefined
    : {
        id,
        name: wire.name,
        peerUrls: wire.peerURLs,
        clientUrls: wire.clientURLs,
        isLearner: wire.isLearner,
      };
}

function outcomeOf(answer: Answer<unknown>): ChangeOutcome {
  if (answer.kind === 'answered') {
    return { kind: 'done' };
  }
  const refusal = refusalIn(answer.why);
  return refusal === undefined ? answer : { kind: 'refused', refusal, text: answer.why };
}
