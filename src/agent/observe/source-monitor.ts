/** Observes members that have no agent: the source of a live migration, and the old Pods during a switch of charts. */

import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import type { EtcdPerformanceApi } from '../../adapters/etcd/read-performance-metrics.ts';
import type { SurveyDeps } from '../../adapters/etcd/survey-source.ts';
import { surveySource } from '../../adapters/etcd/survey-source.ts';
import { isLocalEtcdLeader, type MemberView } from '../../model/agent-observed-state.ts';
import type { EtcdId } from '../../model/member.ts';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import type { MigrationRecord } from '../../model/migration/migration-record.ts';
import { isSourceMember } from '../../model/migration/source-members.ts';
import type { SourceReport } from '../../model/migration/source-report.ts';
import { lacksAgent } from '../../model/peer-pod-state.ts';
import type { Clock } from '../../runtime/clock.ts';
import { findQuorum } from '../decide/membership/find-quorum-and-leader.ts';
import { isUnlisted, ownIdsOf, seemsAhead } from '../decide/migration/detect-lost-source-data.ts';
import { migrationOf, needsSourceContact } from '../decide/migration/join-source.ts';

export type SourceMonitorDeps = SurveyDeps & {
  readonly clock: Clock;
  readonly names: ClusterNames;
  readonly peers: Pick<PeerHttp, 'wasRemoved'>;
  readonly etcdPace: EtcdPerformanceApi;
};

type SourceFacts = Pick<MemberView, 'source' | 'sourceConnections' | 'wasRemoved' | 'sourceEnd' | 'quietMs'>;

/** A check makes about ten calls to the source, and the Pods wait for as long as the source is unfit. */
const SURVEY_EVERY_MS = 2_000;
/** A few calls time out on a busy node, so missing answers are reported only after this time. */
const SILENT_MS_MAX = 10_000;

export class SourceMonitor {
  readonly #deps: SourceMonitorDeps;
  #last: { readonly key: string; readonly atMs: number; readonly report: SourceReport } | undefined;
  #silentSinceMs: number | undefined;
  /** When the count of the bytes from each member was first seen, with the leader's term. */
  #received = new Map<EtcdId, { readonly key: string; readonly sinceMs: number }>();

  constructor(deps: SourceMonitorDeps) {
    this.#deps = deps;
  }

  async observe(view: MemberView, signal: AbortSignal): Promise<SourceFacts> {
    const migration = migrationOf(view);
    return migration === undefined
      ? await this.#countConnections(view, view.siblings.some(lacksAgent))
      : {
          ...(await this.#compareHistory(view, signal)),
          ...(await this.#measureSilence(view, migration, signal)),
          ...(await this.#observeBeforeVoting(view, migration, signal)),
        };
  }

  async #compareHistory(view: MemberView, signal: AbortSignal): Promise<SourceFacts> {
    const { peers, source, maintenance } = this.#deps;
    const finding = findQuorum(view.voters);
    const own = ownIdsOf(view);
    if (!finding.found || own === undefined) {
      return {};
    }
    const { leader, members } = finding.quorum;
    const peerUrl = members.find(({ id }) => id === leader.id)?.peerUrls[0] ?? '';
    const wasRemoved = isUnlisted(view) ? await peers.wasRemoved(peerUrl, own, signal) : undefined;
    const read = seemsAhead(view) ? await source.confirmQuorum(leader.clientUrl, signal) : undefined;
    const status = read?.kind === 'answered' ? await maintenance.status(leader.clientUrl, signal) : undefined;
    return {
      wasRemoved,
      ...(status?.kind === 'answered' &&
        status.value.memberId === leader.id && {
          sourceEnd: { term: status.value.raftTerm, index: status.value.raftIndex },
        }),
    };
  }

  /** Uses the leader's own counters, which depend neither on DNS nor on this agent's connections. */
  async #measureSilence(
    view: MemberView,
    { released = [] }: MigrationRecord,
    signal: AbortSignal,
  ): Promise<SourceFacts> {
    const { etcd, voters } = view;
    const isMeasured = released.length > 0 && isLocalEtcdLeader(view);
    const askedAtMs = this.#deps.clock.nowMs();
    const bytes = isMeasured ? (await this.#deps.etcdPace.read(signal))?.receivedBytes : undefined;
    if (bytes === undefined || etcd.kind !== 'running' || voters.kind !== 'linearizable') {
      return {};
    }
    const before = this.#received;
    this.#received = new Map(
      voters.members.map(({ id }) => {
        const key = `${etcd.status.raftTerm} ${bytes.get(id) ?? 0}`;
        const known = before.get(id);
        return [id, known?.key === key ? known : { key, sinceMs: this.#deps.clock.nowMs() }];
      }),
    );
    return { quietMs: new Map([...this.#received].map(([id, { sinceMs }]) => [id, askedAtMs - sinceMs])) };
  }

  async #observeBeforeVoting(
    view: MemberView,
    migration: MigrationRecord,
    signal: AbortSignal,
  ): Promise<SourceFacts> {
    const hasVote = view.etcd.kind === 'running' && !view.etcd.status.isLearner;
    if ((migration.state === 'Checking' || migration.state === 'BackingUp') && !hasVote) {
      const source = await this.#survey(migration.endpoints, signal);
      const nowMs = this.#deps.clock.nowMs();
      this.#silentSinceMs = lacksAnswer(source) ? (this.#silentSinceMs ?? nowMs) : undefined;
      return nowMs - (this.#silentSinceMs ?? Number.NEGATIVE_INFINITY) < SILENT_MS_MAX ? {} : { source };
    }
    return this.#countConnections(view, needsSourceContact(view));
  }

  async #countConnections(view: MemberView, isNeeded: boolean): Promise<SourceFacts> {
    if (!isNeeded || view.etcd.kind !== 'running' || !view.etcd.status.isLearner) {
      return {};
    }
    // The other agents connect to the peer port too, so their addresses must be known.
    const siblings = view.siblings.flatMap(({ pod }) =>
      pod.known && pod.value.kind === 'present' && !lacksAgent({ pod }) ? [pod.value.address] : [],
    );
    const isComplete = view.siblings.every(({ pod }) => pod.known);
    return isComplete ? { sourceConnections: await this.#deps.source.countPeerConnections(siblings) } : {};
  }

  async #survey(endpoints: readonly string[], signal: AbortSignal): Promise<SourceReport> {
    const { clock, names } = this.#deps;
    const key = endpoints.join();
    if (this.#last?.key !== key || clock.nowMs() - this.#last.atMs >= SURVEY_EVERY_MS) {
      const report = await surveySource(
        this.#deps,
        endpoints,
        (member) => isSourceMember(names, member),
        signal,
      );
      this.#last = { key, atMs: clock.nowMs(), report };
    }
    return this.#last.report;
  }
}

function lacksAnswer(report: SourceReport): boolean {
  return report.kind === 'surveyed'
    ? report.members.some(({ status, peerProblem }) => 'problem' in status || peerProblem !== undefined)
    : report.kind === 'unreachable';
}
