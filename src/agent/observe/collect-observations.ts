import type { EtcdPerformanceApi } from '../../adapters/etcd/read-performance-metrics.ts';
import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import type { DecisionHistory, MemberView, Self } from '../../model/agent-observed-state.ts';
import type { VersionedRecord } from '../../model/cluster-formation-record.ts';
import { type Known, known, unknown } from '../../model/known-or-unknown-value.ts';
import type { LocalEtcd } from '../../model/local-etcd-state.ts';
import type { VotersReport } from '../../model/member-list-query-result.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import type { Volume } from '../../model/member-volume-state.ts';
import type { CertificatesFinding } from '../../model/mounted-certificate-state.ts';
import type { Sibling } from '../../model/peer-pod-state.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { AgentConfig } from '../config.ts';
import type { Rules } from '../decide/decision-functions.ts';
import {
  listedOrdinals,
  peerOrdinalsToQuery,
  trustedClusterIdOf,
} from '../decide/membership/peers-to-query.ts';
import { migrationOf } from '../decide/migration/join-source.ts';
import type { ObservationPlan } from '../decide/plan-next-queries.ts';
import { mayReuseApiAnswers } from '../decide/plan-next-queries.ts';
import { mayHaveLostAllData } from '../decide/startup/replace-lost-ephemeral-cluster.ts';
import type { KubernetesClient } from '../kubernetes/kubernetes-client-interface.ts';
import type { MemberCertificates } from '../tls/member-certificates.ts';
import type { OwnNameDeps } from './host-name-resolver.ts';
import { resolveOwnName } from './host-name-resolver.ts';
import type { LocalEtcdProbe } from './local-etcd-probe.ts';
import { EtcdPerformanceMonitor } from './performance-monitor.ts';
import { queryOtherPods, type SiblingSurveyDeps } from './query-other-pods.ts';
import { statusesOfVoters, surveyVoters, type VotersSurveyDeps } from './query-voters-for-membership.ts';
import { readDesiredState } from './read-desired-state.ts';
import { RecentApiAnswers } from './recent-api-answers.ts';
import type { SourceMonitorDeps } from './source-monitor.ts';
import { SourceMonitor } from './source-monitor.ts';
import { WalEndMonitor, WalMonitor } from './wal-monitors.ts';

export type ObserverDeps = VotersSurveyDeps &
  SourceMonitorDeps &
  OwnNameDeps &
  SiblingSurveyDeps & {
    readonly rules: Pick<Rules, 'planNextQueries'>;
    readonly clock: Clock;
    readonly self: Self;
    readonly config: Pick<AgentConfig, 'clusterUid' | 'formCommand'>;
    readonly volume: VolumeStore;
    readonly certificates: Pick<MemberCertificates, 'refresh'>;
    readonly etcd: LocalEtcdProbe;
    readonly api: KubernetesClient;
    readonly etcdPace: EtcdPerformanceApi;
  };

/**
 * The timeout for peers when a member restarts with its own data. Healthy peers respond within it, and unavailable
 * peers must not delay the restart (F43, F84). Measured: 0.1 s for a cold start on a busy machine.
 */
const SHORT_TIMEOUT_MS = 300;
/**
 * The API gets a separate, longer timeout: it may report that a restore is replacing the data, in which case starting
 * etcd is pointless. A refused connection fails immediately; an unresponsive API delays each start by this long.
 */
const SHORT_API_TIMEOUT_MS = 1_500;
/** The overall limit for the remote queries of one view. Each individual query has a shorter timeout. */
const VIEW_MS_MAX = 3_000;

const NOT_QUERIED: Known<never> = unknown('the Kubernetes API was not queried');

/** Builds the timestamped view that `decide` reads, and makes only the queries that the decision needs. */
export class Observer {
  readonly #deps: ObserverDeps;
  readonly #self: Self;
  readonly #logs: WalMonitor;
  readonly #logEnds: WalEndMonitor;
  readonly #pace: EtcdPerformanceMonitor;
  readonly #source: SourceMonitor;
  /** The answers about the StatefulSet, the formation record and this Pod. No action is based on reused ones. */
  readonly #api: RecentApiAnswers;
  readonly #otherPods: RecentApiAnswers;
  /** The cached formation record. Only a formed record is cached, because it never changes within a generation. */
  #formed: Known<VersionedRecord> = NOT_QUERIED;
  #last: MemberView | undefined;
  #isRecheckRequested = false;

  constructor(deps: ObserverDeps) {
    this.#deps = deps;
    this.#logs = new WalMonitor(deps);
    this.#logEnds = new WalEndMonitor(deps);
    this.#pace = new EtcdPerformanceMonitor(deps);
    this.#source = new SourceMonitor(deps);
    this.#api = new RecentApiAnswers(deps.api, deps.clock);
    this.#otherPods = new RecentApiAnswers(deps.api, deps.clock);
    const { clusterUid, formCommand } = deps.config;
    this.#self = {
      ...deps.self,
      ...(clusterUid === undefined ? {} : { clusterUid }),
      ...(formCommand === undefined ? {} : { formCommand }),
    };
  }

  /** Observes everything that the next decision needs. If `confirming`, reuses nothing from earlier observations. */
  async observe(history: DecisionHistory, confirming: boolean, signal: AbortSignal): Promise<MemberView> {
    const { rules, clock } = this.#deps;
    const local = await this.#observeLocal(history, confirming, signal);
    const { voters, logEnd } = this.#last ?? local;
    const needed = rules.planNextQueries(
      { ...local, voters, ...(logEnd === undefined ? {} : { logEnd }) },
      confirming,
    );
    const queries = this.#isRecheckRequested ? { ...needed, api: true } : needed;
    const isFresh = confirming || this.#isRecheckRequested || !mayReuseApiAnswers(local);
    this.#api.startView(isFresh);
    this.#otherPods.startView(isFresh);
    this.#isRecheckRequested = false;
    if (confirming) {
      this.#logEnds.discard();
    }
    const remote = await clock.bounded(VIEW_MS_MAX, signal, (viewSignal) =>
      this.#observeRemote(local, queries, viewSignal),
    );
    // On a slow disk, this read can exceed the query timeout. The remote results are then outdated, and are queried
    // again.
    const read = { ...remote, ...(await this.#logEnds.observe(remote, signal)) };
    const view = { ...read, ...(await this.#source.observe(read, signal)) };
    this.#last = view;
    return view;
  }

  /** Whether the last view contains earlier answers of the API server, which justify waiting but no action. */
  get hasReusedAnswers(): boolean {
    return Number.isFinite(this.#api.oldestMs);
  }

  /** The formation record as it was last read. */
  get lastRecord(): Known<VersionedRecord> {
    return this.#formed;
  }

  /** Makes the next observation read the formation record, which a settled member otherwise never does. */
  requestRecheck(): void {
    this.#isRecheckRequested = true;
  }

  /** Observes the local state. While etcd waits at the gate, only this agent changes that state. */
  async #observeLocal(
    history: DecisionHistory,
    confirming: boolean,
    signal: AbortSignal,
  ): Promise<MemberView> {
    const etcd = await this.#deps.etcd.observe(signal);
    const volume = await this.#readVolume(etcd, signal);
    const certificates = await this.#deps.certificates.refresh(signal);
    const bare = this.#localView(history, certificates, volume, etcd);
    const log = await this.#logs.observe(bare, confirming, signal);
    const pace = await this.#pace.observe(bare, this.#last, signal);
    return { ...bare, ...log, ...pace, askedAtMs: this.#deps.clock.nowMs() };
  }

  async #observeRemote(
    local: MemberView,
    queries: ObservationPlan,
    viewSignal: AbortSignal,
  ): Promise<MemberView> {
    const { clock } = this.#deps;
    const query = <T>(shortTimeoutMs: number, run: (scope: AbortSignal) => Promise<T>): Promise<T> =>
      queries.brief ? clock.bounded(shortTimeoutMs, viewSignal, run) : run(viewSignal);
    const [intent, record] = queries.api
      ? await query(SHORT_API_TIMEOUT_MS, (scope) =>
          Promise.all([readDesiredState({ ...this.#deps, api: this.#api }, scope), this.#readRecord(scope)]),
        )
      : [NOT_QUERIED, this.#formed];
    const known = { ...local, intent, record, applied: this.#applied() };
    const view = await query(SHORT_TIMEOUT_MS, (scope) => this.#queryOthers(known, queries, scope));
    if (this.hasReusedAnswers && progressOf(view) !== progressOf(this.#last)) {
      // Another Pod has created data or begun to serve, so the formation record has probably changed.
      this.#api.startView(true);
      return this.#observeRemote(local, queries, viewSignal);
    }
    return { ...view, askedAtMs: Math.min(view.askedAtMs, this.#otherPods.oldestMs) };
  }

  async #queryOthers(view: MemberView, queries: ObservationPlan, signal: AbortSignal): Promise<MemberView> {
    // The name matters only once there is a cluster to register with.
    const needsName = queries.ownName && trustedClusterIdOf(view) !== null;
    const [voters, ownName] = await Promise.all([
      this.#queryVoters(view, queries, signal),
      needsName ? resolveOwnName(this.#deps, signal) : ('unasked' as const),
    ]);
    const siblings = await this.#querySiblings(view, voters, queries, signal);
    const voterStatuses = queries.voterStatuses
      ? await statusesOfVoters(this.#deps, voters, view.etcd.kind === 'running', signal)
      : view.voterStatuses;
    return { ...view, voters, ownName, siblings, voterStatuses, nowMs: this.#deps.clock.nowMs() };
  }

  #localView(
    history: DecisionHistory,
    certificates: CertificatesFinding,
    volume: Volume,
    etcd: LocalEtcd,
  ): MemberView {
    const nowMs = this.#deps.clock.nowMs();
    return {
      nowMs,
      askedAtMs: nowMs,
      self: this.#self,
      certificates,
      volume,
      etcd,
      log: { kind: 'unread' },
      clusterMinor: null,
      intent: NOT_QUERIED,
      record: this.#formed,
      applied: this.#applied(),
      voters: { kind: 'unasked' },
      ownName: 'unasked',
      siblings: [],
      voterStatuses: new Map(),
      history,
    };
  }

  #applied(): MemberView['applied'] {
    return this.#formed.known ? this.#formed.value.applied : undefined;
  }

  /**
   * Reads the volume. While etcd runs, only this agent writes to the volume's root, so the previous result is reused.
   * Free space is measured again, because etcd consumes it.
   */
  async #readVolume(etcd: LocalEtcd, signal: AbortSignal): Promise<Volume> {
    const before = this.#last;
    const unchanged = before?.etcd.kind === 'running' && etcd.kind === 'running' && !this.#volumeTouched;
    if (unchanged && before.volume.kind === 'readable') {
      const { space: _, ...known } = before.volume;
      const space = await this.#deps.volume.measure();
      return { ...known, space };
    }
    this.#volumeTouched = false;
    return this.#deps.volume.read(signal);
  }

  #volumeTouched = false;

  /** Must be called after every action, because it may have written to the volume or to the formation record. */
  invalidate(): void {
    this.#volumeTouched = true;
    this.#api.discard();
    this.#logEnds.discard();
  }

  async #readRecord(signal: AbortSignal): Promise<Known<VersionedRecord | 'absent'>> {
    const record = await this.#api.readRecord(signal);
    if (record.known && record.value !== 'absent' && record.value.record.phase === 'Formed') {
      this.#formed = known(record.value, record.observedAtMs);
    }
    return record;
  }

  async #queryVoters(view: MemberView, queries: ObservationPlan, signal: AbortSignal): Promise<VotersReport> {
    if (queries.voters === 'none') {
      return { kind: 'unasked' };
    }
    const clusterId = trustedClusterIdOf(view);
    if (clusterId === null && queries.voters === 'peers') {
      return { kind: 'unasked' };
    }
    const ordinals =
      queries.voters === 'own' ? [view.self.ordinal] : peerOrdinalsToQuery(view, this.#last?.voters);
    return surveyVoters(
      this.#deps,
      { ordinals, clusterId, contacts: queries.contacts, migration: migrationOf(view) },
      signal,
    );
  }

  async #querySiblings(
    view: MemberView,
    voters: VotersReport,
    queries: ObservationPlan,
    signal: AbortSignal,
  ): Promise<readonly Sibling[]> {
    if (!queries.siblings && !queries.siblingPods) {
      return [];
    }
    const replicas = view.intent.known ? view.intent.value.replicas : 0;
    const desired = mayHaveLostAllData({ ...view, voters }) ? ORDINAL_MAX + 1 : replicas;
    const ordinals = new Set(Array.from({ length: desired }, (_, ordinal) => ordinal));
    for (const ordinal of listedOrdinals(voters, view.self)) {
      ordinals.add(ordinal);
    }
    ordinals.delete(view.self.ordinal);
    const { siblings: agents, siblingPods: pods, reach } = queries;
    return queryOtherPods(
      { ...this.#deps, api: this.#otherPods },
      { ordinals: [...ordinals], pods, agents, reach },
      signal,
    );
  }
}

/** Returns 2 if another Pod serves, 1 if another Pod has data, and otherwise 0. */
function progressOf(view: MemberView | undefined): number {
  const agents = (view?.siblings ?? []).flatMap(({ agent }) => (agent.kind === 'answers' ? [agent] : []));
  return agents.some(({ stage }) => stage === 'serving') ? 2 : Number(agents.some(({ hasData }) => hasData));
}
