import type { Resolver } from '../../adapters/dns/resolver.ts';
import type { EtcdPaceApi } from '../../adapters/etcd/etcd-pace.ts';
import type { VolumeStore } from '../../adapters/volume/volume-store.ts';
import type { CertificatesFinding } from '../../model/certificates.ts';
import type { VersionedRecord } from '../../model/formation-record.ts';
import { type Known, known, unknown } from '../../model/known.ts';
import type { LocalEtcd } from '../../model/local-etcd.ts';
import type { EtcdId } from '../../model/member.ts';
import type { History, MemberView, OwnName, Self } from '../../model/member-view.ts';
import { dnsNameOf } from '../../model/naming.ts';
import type { Sibling } from '../../model/sibling.ts';
import type { Volume } from '../../model/volume.ts';
import type { VotersReport } from '../../model/voters-report.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { AgentConfig } from '../config.ts';
import { listedOrdinals, ordinalsToAsk } from '../decide/membership/whom-to-ask.ts';
import type { Rules } from '../decide/rules.ts';
import { markerOf, recordOf } from '../decide/startup/ownership.ts';
import type { Wants } from '../decide/wants.ts';
import type { ClusterApi } from '../kubernetes/cluster-api.ts';
import type { PodAddresses } from '../pod-addresses.ts';
import type { MemberCertificates } from '../tls/member-certificates.ts';
import type { LocalEtcdProbe } from './local-etcd-probe.ts';
import { LogEndWatch } from './log-end-watch.ts';
import { LogWatch } from './log-watch.ts';
import { PaceWatch } from './pace-watch.ts';
import { readIntent } from './read-intent.ts';
import { type SiblingSurveyDeps, surveySiblings } from './sibling-survey.ts';
import { statusesOfVoters } from './voter-statuses.ts';
import { surveyVoters, type VotersSurveyDeps } from './voters-survey.ts';

export type ObserverDeps = VotersSurveyDeps &
  SiblingSurveyDeps & {
    readonly rules: Pick<Rules, 'wantsOf'>;
    readonly clock: Clock;
    readonly self: Self;
    readonly config: Pick<AgentConfig, 'clusterUid' | 'formCommand'>;
    readonly podAddresses: PodAddresses;
    readonly volume: VolumeStore;
    readonly certificates: Pick<MemberCertificates, 'look'>;
    readonly etcd: LocalEtcdProbe;
    readonly api: ClusterApi;
    readonly resolver: Resolver;
    readonly etcdPace: EtcdPaceApi;
  };

/**
 * The member's own data waits for nobody: peers that are up answer within this, and those that are not must not delay a
 * restart (F43, F84). A cold start on a busy machine takes 0.1 s for them (measured).
 */
const BRIEF_MS = 300;
/**
 * The API has longer, and time of its own: it may say that a restore replaces the data, and a member that has not heard
 * so starts for nothing. One that refuses answers at once; one that is silent costs each start this much.
 */
const BRIEF_API_MS = 1_500;
/** Others are asked for no longer than this, whatever hangs: every single question is shorter. */
const VIEW_MS_MAX = 3_000;

const UNASKED: Known<never> = unknown('the API was not asked');

/** Builds the dated view that `decide` reads, asking only what it wants. */
export class Observer {
  readonly #deps: ObserverDeps;
  readonly #self: Self;
  readonly #logs: LogWatch;
  readonly #logEnds: LogEndWatch;
  readonly #pace: PaceWatch;
  /** A formed record never changes again within a generation, so it is kept; nothing else is. */
  #formed: Known<VersionedRecord> = UNASKED;
  #last: MemberView | undefined;
  #isRecheckRequested = false;

  constructor(deps: ObserverDeps) {
    this.#deps = deps;
    this.#logs = new LogWatch(deps);
    this.#logEnds = new LogEndWatch(deps);
    this.#pace = new PaceWatch(deps);
    const { clusterUid, formCommand } = deps.config;
    this.#self = {
      ...deps.self,
      ...(clusterUid === undefined ? {} : { clusterUid }),
      ...(formCommand === undefined ? {} : { formCommand }),
    };
  }

  /** Looks at everything that matters now. While `confirming`, nothing is taken from an earlier look. */
  async observe(history: History, confirming: boolean, signal: AbortSignal): Promise<MemberView> {
    const { rules, clock } = this.#deps;
    const local = await this.#lookInside(history, confirming, signal);
    const { voters, logEnd } = this.#last ?? local;
    const needed = rules.wantsOf(
      { ...local, voters, ...(logEnd === undefined ? {} : { logEnd }) },
      confirming,
    );
    const wants = this.#isRecheckRequested ? { ...needed, api: true } : needed;
    this.#isRecheckRequested = false;
    const around = await clock.bounded(VIEW_MS_MAX, signal, (whole) => this.#lookAround(local, wants, whole));
    // A slow disk takes longer for this than others are waited for. What they said is outdated then, and asked again.
    const view = { ...around, ...(await this.#logEnds.look(around, signal)) };
    this.#last = view;
    return view;
  }

  /** Makes the next observation read the formation record, which a settled member otherwise never does. */
  requestRecheck(): void {
    this.#isRecheckRequested = true;
  }

  /** What lies at hand; nobody but this agent changes it while etcd waits at the gate. */
  async #lookInside(history: History, confirming: boolean, signal: AbortSignal): Promise<MemberView> {
    const etcd = await this.#deps.etcd.look(signal);
    const volume = await this.#readVolume(etcd, signal);
    const certificates = await this.#deps.certificates.look(signal);
    const bare = this.#localView(history, certificates, volume, etcd);
    const log = await this.#logs.look(bare, confirming, signal);
    const pace = await this.#pace.look(bare, signal);
    return { ...bare, ...log, ...pace, askedAtMs: this.#deps.clock.nowMs() };
  }

  async #lookAround(local: MemberView, wants: Wants, whole: AbortSignal): Promise<MemberView> {
    const { clock } = this.#deps;
    const ask = <T>(briefMs: number, questions: (scope: AbortSignal) => Promise<T>): Promise<T> =>
      wants.brief ? clock.bounded(briefMs, whole, questions) : questions(whole);
    const [intent, record] = wants.api
      ? await ask(BRIEF_API_MS, (scope) =>
          Promise.all([readIntent(this.#deps, scope), this.#readRecord(scope)]),
        )
      : [UNASKED, this.#formed];
    const known = { ...local, intent, record, applied: this.#applied() };
    return ask(BRIEF_MS, (scope) => this.#askOthers(known, wants, scope));
  }

  async #askOthers(view: MemberView, wants: Wants, signal: AbortSignal): Promise<MemberView> {
    const [voters, ownName] = await Promise.all([
      this.#askVoters(view, wants, signal),
      wants.ownName ? this.#readOwnName(signal) : ('unasked' as const),
    ]);
    const siblings = await this.#askSiblings(view, voters, wants, signal);
    const voterStatuses = wants.voterStatuses
      ? await statusesOfVoters(this.#deps, voters, signal)
      : view.voterStatuses;
    return { ...view, voters, ownName, siblings, voterStatuses, nowMs: this.#deps.clock.nowMs() };
  }

  #localView(
    history: History,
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
      intent: UNASKED,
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

  /** While etcd runs only this agent writes to the volume's top, so what it read last still holds. etcd fills it. */
  async #readVolume(etcd: LocalEtcd, signal: AbortSignal): Promise<Volume> {
    const before = this.#last;
    const unchanged = before?.etcd.kind === 'running' && etcd.kind === 'running' && !this.#volumeTouched;
    if (unchanged && before.volume.kind === 'readable') {
      const { space: _, ...known } = before.volume;
      const space = await this.#deps.volume.measure();
      return { ...known, ...(space === undefined ? {} : { space }) };
    }
    this.#volumeTouched = false;
    return this.#deps.volume.read(signal);
  }

  #volumeTouched = false;

  /** To be called after anything was written to the volume. */
  noteVolumeTouched(): void {
    this.#volumeTouched = true;
  }

  async #readRecord(signal: AbortSignal): Promise<Known<VersionedRecord | 'absent'>> {
    const record = await this.#deps.api.readRecord(signal);
    if (record.known && record.value !== 'absent' && record.value.record.phase === 'Formed') {
      this.#formed = known(record.value, record.observedAtMs);
    }
    return record;
  }

  async #askVoters(view: MemberView, wants: Wants, signal: AbortSignal): Promise<VotersReport> {
    if (wants.voters === 'none') {
      return { kind: 'unasked' };
    }
    const clusterId = this.#believedClusterId(view);
    if (clusterId === null && wants.voters === 'peers') {
      return { kind: 'unasked' };
    }
    const ordinals = wants.voters === 'own' ? [view.self.ordinal] : ordinalsToAsk(view, this.#last?.voters);
    return surveyVoters(this.#deps, { ordinals, clusterId, contacts: wants.contacts }, signal);
  }

  /** Whose answers to believe: the recorded cluster's, else the one the volume's marker names. */
  #believedClusterId(view: MemberView): EtcdId | null {
    const record = recordOf(view);
    if (record?.phase === 'Formed') {
      return record.clusterId;
    }
    const fromMarker = markerOf(view)?.clusterId ?? null;
    return fromMarker ?? (view.etcd.kind === 'running' ? view.etcd.status.clusterId : null);
  }

  async #readOwnName(signal: AbortSignal): Promise<OwnName> {
    const { resolver, self, podAddresses } = this.#deps;
    const found = await resolver.addressesOf(dnsNameOf(self.names, self.ordinal), signal, 'fresh');
    if (found.kind !== 'found') {
      return 'unpublished';
    }
    return found.addresses.some((address) => podAddresses.includes(address)) ? 'published' : 'elsewhere';
  }

  async #askSiblings(
    view: MemberView,
    voters: VotersReport,
    wants: Wants,
    signal: AbortSignal,
  ): Promise<readonly Sibling[]> {
    if (!wants.siblings && !wants.siblingPods) {
      return [];
    }
    const wanted = view.intent.known ? view.intent.value.replicas : 0;
    const ordinals = new Set(Array.from({ length: wanted }, (_, ordinal) => ordinal));
    for (const ordinal of listedOrdinals(voters, view.self)) {
      ordinals.add(ordinal);
    }
    ordinals.delete(view.self.ordinal);
    const { siblings: agents, siblingPods: pods, reach } = wants;
    return surveySiblings(this.#deps, { ordinals: [...ordinals], pods, agents, reach }, signal);
  }
}
