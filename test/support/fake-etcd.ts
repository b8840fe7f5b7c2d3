import type {
  Answer,
  ChangeOutcome,
  HashKv,
  MaintenanceApi,
  MemberApi,
  Refusal,
} from '../../src/adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import type { EtcdStatus } from '../../src/model/local-etcd-state.ts';
import { type EtcdId, learnersOf, type Member, quorumOf, votersOf } from '../../src/model/member.ts';
import type { PeerContact } from '../../src/model/member-list-query-result.ts';
import type { FakeEtcd } from './fake-etcd-interface.ts';
import { CLUSTER, memberId } from './member-view-fixture.ts';

type Process = { state: 'runs' | 'frozen' | 'dead'; clusterId: EtcdId };
type Names = {
  /** Returns the name that a member has once it has started. */
  readonly memberName: (ordinal: number) => string;
  readonly clientUrl: (ordinal: number) => string;
  readonly peerUrl: (ordinal: number) => string;
};

const HOST_NAMES: Names = {
  memberName: (ordinal) => `m${ordinal}`,
  clientUrl: (ordinal) => `http://m${ordinal}:2379`,
  peerUrl: (ordinal) => `http://m${ordinal}:2380`,
};

/** Returns a cluster of `voters` started voters with ordinal 0 as the leader. It allows one learner at a time. */
export function aFakeEtcd(voters = 1, names: Partial<Names> = {}): FakeEtcd {
  const { clientUrl, peerUrl, memberName } = { ...HOST_NAMES, ...names };
  const processes = new Map<string, Process>();
  const calls: string[] = [];
  const losses: ('ack' | 'change')[] = [];
  let members: readonly Member[] = [];
  /** Removed members, whose processes keep responding for a short time. */
  const removed: Member[] = [];
  const alarms: string[] = [];
  let leader = memberId(0);
  let rejectsAdditions = false;

  const startProcess = (ordinal: number): void =>
    void processes.set(clientUrl(ordinal), { state: 'runs', clusterId: CLUSTER });
  const processOf = (member: Member): Process | undefined => processes.get(member.clientUrls[0] ?? '');
  const memberAt = (url: string): Member | undefined =>
    [...members, ...removed].find((member) => member.clientUrls.includes(url));
  const hasQuorum = (): boolean => {
    const all = votersOf(members);
    return all.filter((voter) => processOf(voter)?.state === 'runs').length >= quorumOf(all.length);
  };
  const checkUnreachable = (
    url: string,
    signal: AbortSignal,
  ): { kind: 'unknown'; why: string } | undefined => {
    const process = processes.get(url);
    if (signal.aborted) {
      return { kind: 'unknown', why: 'aborted before the request was sent' };
    }
    return process?.state === 'runs'
      ? undefined
      : { kind: 'unknown', why: process?.state === 'frozen' ? '4 DEADLINE_EXCEEDED' : '14 UNAVAILABLE' };
  };

  const change = (
    what: string,
    url: string,
    signal: AbortSignal,
    refusal: () => Refusal | undefined,
    apply: () => void,
  ): ChangeOutcome => {
    calls.push(what);
    const unreachable = checkUnreachable(url, signal);
    if (unreachable !== undefined) {
      return unreachable;
    }
    const refused = memberAt(url)?.isLearner === true ? 'learner-cannot' : refusal();
    if (refused !== undefined) {
      return { kind: 'refused', refusal: refused, text: `etcdserver: ${refused}` };
    }
    const loss = hasQuorum() ? losses.shift() : 'change';
    if (loss !== 'change') {
      apply();
    }
    return loss === undefined ? { kind: 'done' } : { kind: 'unknown', why: '4 DEADLINE_EXCEEDED' };
  };

  const api: MemberApi = {
    listMembers: async (url, linearizable, signal) => {
      calls.push(`list ${url}`);
      const unreachable = checkUnreachable(url, signal);
      if (unreachable !== undefined) {
        return unreachable;
      }
      if (linearizable && memberAt(url)?.isLearner === true) {
        return { kind: 'unknown', why: 'etcdserver: rpc not supported for learner' };
      }
      return linearizable && !hasQuorum()
        ? { kind: 'unknown', why: 'etcdserver: request timed out' }
        : { kind: 'answered', value: { clusterId: processes.get(url)?.clusterId ?? CLUSTER, members } };
    },
    addLearner: async (url, newUrl, signal) => {
      const refusal = (): Refusal | undefined => {
        if (members.some((member) => member.peerUrls.includes(newUrl))) {
          return 'already-listed';
        }
        if (rejectsAdditions) {
          return 'unhealthy-cluster';
        }
        return learnersOf(members).length > 0 ? 'too-many-learners' : undefined;
      };
      return change(`add ${newUrl}`, url, signal, refusal, () => {
        const ordinal = [0, 1, 2, 3, 4, 5, 6, 7, 8].find((each) => peerUrl(each) === newUrl) ?? 9;
        const id = members.some((member) => member.id === memberId(ordinal))
          ? memberId(9)
          : memberId(ordinal);
        members = [...members, { id, name: '', peerUrls: [newUrl], clientUrls: [], isLearner: true }];
      });
    },
    promote: async (url, id, signal) => {
      const found = members.find((member) => member.id === id);
      const refusal = (): Refusal | undefined => {
        if (found === undefined) {
          return 'not-found';
        }
        if (!found.isLearner) {
          return 'not-a-learner';
        }
        return found.name === '' ? 'learner-not-ready' : undefined;
      };
      return change(`promote ${id}`, url, signal, refusal, () => {
        members = members.map((member) => (member.id === id ? { ...member, isLearner: false } : member));
        rejectsAdditions = true;
      });
    },
    remove: async (url, id, signal) => {
      const refusal = (): Refusal | undefined =>
        members.some((member) => member.id === id) ? undefined : 'not-found';
      return change(`remove ${id}`, url, signal, refusal, () => {
        removed.push(...members.filter((member) => member.id === id));
        members = members.filter((member) => member.id !== id);
        leader = id === leader ? (votersOf(members)[0]?.id ?? leader) : leader;
      });
    },
    flushChanges: async (url) => {
      calls.push(`flush ${url}`);
      return true;
    },
    updatePeerUrl: async (url, id, newUrl, signal) => {
      const refusal = (): Refusal | undefined => {
        if (!members.some((member) => member.id === id)) {
          return 'not-found';
        }
        return members.some((member) => member.id !== id && member.peerUrls.includes(newUrl))
          ? 'already-listed'
          : undefined;
      };
      return change(`update ${id} ${newUrl}`, url, signal, refusal, () => {
        members = members.map((member) => (member.id === id ? { ...member, peerUrls: [newUrl] } : member));
      });
    },
    moveLeader: async (url, target, signal) => {
      const refusal = (): Refusal | undefined => {
        if (memberAt(url)?.id !== leader) {
          return 'not-leader';
        }
        return votersOf(members).some((voter) => voter.id === target) ? undefined : 'bad-transferee';
      };
      return change(`move-leader ${target}`, url, signal, refusal, () => {
        leader = target;
      });
    },
  };

  const statusOf = (member: Member, process: Process): EtcdStatus => ({
    clusterId: process.clusterId,
    memberId: member.id,
    isLearner: member.isLearner,
    leaderId: hasQuorum() ? leader : null,
    version: '3.6.16',
    raftTerm: 2n,
    raftIndex: 100n,
    raftAppliedIndex: 100n,
    dbSizeBytes: 20_480,
    dbSizeInUseBytes: 16_384,
    errors: alarms,
  });

  const ask = <T>(what: string, url: string, signal: AbortSignal, answer: () => Answer<T>): Answer<T> => {
    calls.push(`${what} ${url}`);
    return checkUnreachable(url, signal) ?? answer();
  };

  const maintenance: MaintenanceApi = {
    status: async (url, signal) =>
      ask('status', url, signal, () => {
        const member = memberAt(url);
        const process = processes.get(url);
        return member === undefined || process === undefined
          ? { kind: 'unknown', why: '14 UNAVAILABLE' }
          : { kind: 'answered', value: statusOf(member, process) };
      }),
    revision: async (url, signal) => ask('status', url, signal, () => ({ kind: 'answered', value: 1n })),
    hashKv: async (url, revision, signal) =>
      ask<HashKv>('hash', url, signal, () =>
        revision > 1n
          ? { kind: 'unknown', why: 'etcdserver: mvcc: required revision is a future revision' }
          : { kind: 'answered', value: { hash: 4711, revision: 1n, compactRevision: -1n } },
      ),
    flushCompaction: async (url, signal) =>
      ask('flush compaction', url, signal, () => ({ kind: 'answered', value: undefined })),
    defragment: async (url, signal) =>
      ask('defragment', url, signal, () => ({ kind: 'answered', value: undefined })),
    raiseSpaceAlarm: async (url, memberId, signal) =>
      ask(`raise alarm of ${memberId}`, url, signal, () => ({ kind: 'answered', value: undefined })),
    disarmAlarms: async (url, alarm, signal) =>
      ask(`disarm ${alarm}`, url, signal, () => ({ kind: 'answered', value: undefined })),
  };

  /** Returns the process that serves a peer URL. */
  const processAtPeerUrl = (url: string): Process | undefined => {
    const ordinal = [0, 1, 2, 3, 4, 5, 6, 7, 8].find((each) => peerUrl(each) === url);
    return ordinal === undefined ? undefined : processes.get(clientUrl(ordinal));
  };

  const peers: PeerHttp = {
    contact: async (url): Promise<PeerContact> => {
      calls.push(`contact ${url}`);
      const process = processAtPeerUrl(url);
      if (process?.state === 'runs') {
        return { kind: 'answers', etcdVersion: '3.6.16' };
      }
      return process?.state === 'frozen' ? { kind: 'silent' } : { kind: 'refuses' };
    },
    clusterVersion: async (url) => {
      calls.push(`cluster-version ${url}`);
      return processAtPeerUrl(url)?.state === 'runs' ? { major: 3, minor: 6, patch: 0 } : undefined;
    },
    requestTransfer: async () => undefined,
    wasRemoved: async () => undefined,
    localMembers: async (url) => {
      calls.push(`local-list ${url}`);
      const process = processAtPeerUrl(url);
      return process?.state === 'runs'
        ? { kind: 'answered', value: { clusterId: process.clusterId, members } }
        : { kind: 'unknown', why: 'connection refused' };
    },
  };

  const setState = (ordinal: number, state: Process['state']): void => {
    const process = processes.get(clientUrl(ordinal));
    if (process !== undefined) {
      process.state = state;
    }
  };
  const started = (ordinal: number, isLearner: boolean): Member => ({
    id: memberId(ordinal),
    name: memberName(ordinal),
    peerUrls: [peerUrl(ordinal)],
    clientUrls: [clientUrl(ordinal)],
    isLearner,
  });
  for (let ordinal = 0; ordinal < voters; ordinal++) {
    members = [...members, started(ordinal, false)];
    startProcess(ordinal);
  }
  return {
    members: api,
    maintenance,
    peers,
    clientUrl,
    peerUrl,
    calls,
    join: async (ordinal) => {
      startProcess(ordinal);
      members = members.map((member) =>
        member.peerUrls.includes(peerUrl(ordinal)) ? { ...started(ordinal, true), id: member.id } : member,
      );
    },
    freeze: (ordinal) => setState(ordinal, 'frozen'),
    thaw: (ordinal) => setState(ordinal, 'runs'),
    kill: (ordinal) => setState(ordinal, 'dead'),
    lead: (ordinal) => {
      leader = memberId(ordinal);
    },
    loseNext: (...next) => void losses.push(...next),
    raise: (alarm) => void alarms.push(alarm),
    allowAdditions: () => {
      rejectsAdditions = false;
    },
    disguise: (ordinal, clusterId) => {
      const process = processes.get(clientUrl(ordinal));
      if (process !== undefined) {
        process.clusterId = clusterId;
      }
    },
  };
}
