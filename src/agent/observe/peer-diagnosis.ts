import type { Resolver } from '../../adapters/dns/resolver.ts';
import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import type { Decision } from '../../model/agent-decision.ts';
import type { Reason } from '../../model/agent-decision-reasons.ts';
import type { Self } from '../../model/agent-observed-state.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import { dnsNameOf, memberNameOf } from '../../model/member-names-and-urls.ts';
import type { Clock } from '../../runtime/clock.ts';

type DiagnosisDeps = {
  readonly self: Pick<Self, 'names' | 'ordinal'>;
  readonly resolver: Pick<Resolver, 'addressesOf'>;
  readonly peers: Pick<PeerHttp, 'localMembers'>;
  readonly clock: Pick<Clock, 'nowMs'>;
};

const WAITS_FOR_PEERS: ReadonlySet<Reason> = new Set<Reason>([
  'QuorumLost',
  'NoLeader',
  'PeersUnreachable',
  'OwnNameUnpublished',
]);

/** An earlier query could make DNS cache that the name of a new Pod does not exist. */
const INTERVAL_MS = 10_000;

/** Finds out why a waiting member cannot reach the others, because etcd only reports that it has no leader. */
export class PeerDiagnosis {
  readonly #deps: DiagnosisDeps;
  #wait: { checkedAtMs: number; cause: string | undefined } | undefined;

  constructor(deps: DiagnosisDeps) {
    this.#deps = deps;
  }

  /** Returns the decision with the DNS or connection error of the last check, and starts the next check if it is due. */
  explain(
    decision: Decision,
    board: { readonly status: Pick<AgentStatus, 'members'> },
    signal: AbortSignal,
  ): Decision {
    if (!WAITS_FOR_PEERS.has(decision.reason)) {
      this.#wait = undefined;
      return decision;
    }

    const nowMs = this.#deps.clock.nowMs();
    this.#wait ??= { checkedAtMs: nowMs, cause: undefined };
    const wait = this.#wait;
    if (nowMs - wait.checkedAtMs >= INTERVAL_MS) {
      wait.checkedAtMs = nowMs;
      void this.#findCause(board.status.members, signal).then((cause) => {
        wait.cause = cause;
      });
    }
    return wait.cause === undefined
      ? decision
      : { ...decision, message: `${decision.message} ${wait.cause}.` };
  }

  async #findCause(members: AgentStatus['members'], signal: AbortSignal): Promise<string | undefined> {
    const { self, resolver, peers } = this.#deps;
    const ownName = dnsNameOf(self.names, self.ordinal);
    const lookup = await resolver.addressesOf(ownName, signal, 'fresh');
    if (lookup.kind !== 'found') {
      return lookup.kind === 'unknown'
        ? `The DNS lookup of ${ownName} fails: ${lookup.why}`
        : `DNS has no address for ${ownName}`;
    }

    const others = members.filter(({ name }) => name !== memberNameOf(self.names, self.ordinal));
    const causes = await Promise.all(
      others.map(async ({ name, peerUrl }) => {
        const answer = await peers.localMembers(peerUrl, signal);
        return answer.kind === 'answered'
          ? undefined
          : `The connection to ${name || peerUrl} fails: ${answer.why}`;
      }),
    );
    return causes.find((cause) => cause !== undefined);
  }
}
