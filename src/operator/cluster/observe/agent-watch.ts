/**
 * What the agents report, by long-polling: a change is known within a second, and a quiet cluster costs no processor
 * time.
 */

import { parseAgentStatus } from '../../../model/agent-status.ts';
import type { AgentReport } from '../../../resources/read/observed-cluster.ts';
import { pause } from '../../../runtime/abort.ts';
import { type BackOffRule, backOffDelayMs } from '../../../runtime/back-off.ts';
import type { Clock } from '../../../runtime/clock.ts';
import type { HttpAnswer, HttpClient } from '../../../runtime/http-client.ts';
import { urlHostOf } from '../../../runtime/ip-address.ts';
import { parseJson } from '../../../runtime/parse-json.ts';

/** A Pod whose agent is asked for its status. */
export type FollowedPod = {
  readonly uid: string;
  readonly address: string;
  /** The name in the agent's certificate, where it is asked over TLS. */
  readonly secureName?: string;
};

type Heard = Extract<AgentReport, { kind: 'heard' }>;

type AgentWatchDeps = {
  readonly http: HttpClient;
  /** Asks agents over TLS; undefined while there is no certificate to show to them. */
  readonly secureHttp: (cluster: string) => HttpClient | undefined;
  readonly agentPort: number;
  readonly agentTlsPort: number;
  readonly clock: Clock;
  readonly random: () => number;
  /**
   * Called when an agent of `cluster` reports something new, starts or stops answering, or has not answered at all.
   */
  readonly onChange: (cluster: string) => void;
};

/**
 * How long an agent may hold a request while nothing changes. A lost node closes no connection, so this is how long it
 * goes unnoticed, and a lost quorum is to be named within 30 s.
 */
const WAIT_SECONDS = 20;
/** On top of the wait; agents answer from memory. */
const ANSWER_MS_MAX = 3_000;
/**
 * The agent of a Pod that just got its address serves within a second; that of a Pod that is gone is soon no longer
 * asked.
 */
const BACK_OFF: BackOffRule = { baseMs: 100, capMs: 5_000 };

/** An agent that is up answers the first request within this time; until then, no answer means nothing. */
export const FIRST_ANSWER_MS_MAX = 5_000;
/** An agent with too many requests answers at once. It is not asked again sooner than this. */
const NO_NEWS_MS_MIN = 1_000;

type Followed = {
  readonly address: string;
  readonly secureName: string | undefined;
  readonly stop: AbortController;
  readonly sinceMs: number;
  report: Heard | undefined;
};

/** Follows the agents of every cluster it is told of. */
export class AgentWatch {
  readonly #deps: AgentWatchDeps;
  readonly #signal: AbortSignal;
  readonly #followed = new Map<string, Map<string, Followed>>();

  /** All requests end when `signal` fires. */
  constructor(deps: AgentWatchDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#signal = signal;
  }

  /** From now on asks the agents of exactly these Pods of `cluster`; pass none for a cluster that is gone. */
  follow(cluster: string, pods: readonly FollowedPod[]): void {
    const known = this.#followed.get(cluster) ?? new Map<string, Followed>();
    for (const [uid, followed] of known) {
      const isSame = (pod: FollowedPod): boolean =>
        pod.uid === uid && pod.address === followed.address && pod.secureName === followed.secureName;
      if (!pods.some(isSame)) {
        followed.stop.abort();
        known.delete(uid);
      }
    }
    for (const pod of pods) {
      if (!known.has(pod.uid)) {
        known.set(pod.uid, this.#start(cluster, pod));
      }
    }
    if (known.size === 0) {
      this.#followed.delete(cluster);
    } else {
      this.#followed.set(cluster, known);
    }
  }

  /** What is known of the agent in a Pod of `cluster`, on the monotonic clock; undefined where it is not asked. */
  reportOf(cluster: string, podUid: string): AgentReport | undefined {
    const followed = this.#followed.get(cluster)?.get(podUid);
    if (followed === undefined) {
      return undefined;
    }
    const { report, sinceMs } = followed;
    return report ?? { kind: 'never', askedSinceMs: sinceMs };
  }

  /** Asks an agent to read the formation record now. The caller repeats this until the agent's report changes. */
  async signal(cluster: string, podUid: string, signal: AbortSignal): Promise<void> {
    const followed = this.#followed.get(cluster)?.get(podUid);
    if (followed !== undefined) {
      await this.#send(cluster, followed, '/recheck', ANSWER_MS_MAX, signal);
    }
  }

  #start(cluster: string, pod: FollowedPod): Followed {
    const followed: Followed = {
      address: pod.address,
      secureName: pod.secureName,
      stop: new AbortController(),
      sinceMs: this.#deps.clock.nowMs(),
      report: undefined,
    };
    const signal = AbortSignal.any([this.#signal, followed.stop.signal]);
    void this.#listen(cluster, pod, followed, signal);
    void this.#tellOfSilence(cluster, followed, signal);
    return followed;
  }

  /** No other event would tell that an agent has never answered. */
  async #tellOfSilence(cluster: string, followed: Followed, signal: AbortSignal): Promise<void> {
    await pause(FIRST_ANSWER_MS_MAX + 1, signal);
    if (!signal.aborted && followed.report === undefined) {
      this.#deps.onChange(cluster);
    }
  }

  async #listen(cluster: string, pod: FollowedPod, followed: Followed, signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted; ) {
      const askedMs = this.#deps.clock.nowMs();
      const answer = await this.#ask(cluster, pod, followed.report, signal);
      if (signal.aborted) {
        return;
      }
      const before = followed.report;
      followed.report = this.reportAfter(answer, pod.uid, before);
      // Each answer is a new object; its etag changes only when something of interest has.
      if (
        followed.report?.status.etag !== before?.status.etag ||
        followed.report?.reachable !== before?.reachable
      ) {
        this.#deps.onChange(cluster);
      }
      const isHeard = followed.report?.reachable === true;
      failures = isHeard ? 0 : failures + 1;
      if (failures > 0) {
        await pause(backOffDelayMs(BACK_OFF, failures, this.#deps.random), signal);
      } else if (followed.report?.status.etag === before?.status.etag) {
        await pause(Math.max(0, NO_NEWS_MS_MIN - (this.#deps.clock.nowMs() - askedMs)), signal);
      }
    }
  }

  #ask(
    cluster: string,
    pod: FollowedPod,
    report: Heard | undefined,
    signal: AbortSignal,
  ): Promise<HttpAnswer> {
    if (report?.reachable !== true) {
      return this.#send(cluster, pod, '/status', ANSWER_MS_MAX, signal);
    }
    const query = new URLSearchParams({ since: report.status.etag, wait: `${WAIT_SECONDS}s` });
    return this.#send(cluster, pod, `/status?${query}`, WAIT_SECONDS * 1_000 + ANSWER_MS_MAX, signal);
  }

  async #send(
    cluster: string,
    { address, secureName }: Pick<Followed, 'address'> & { readonly secureName?: string | undefined },
    path: string,
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<HttpAnswer> {
    const { http, secureHttp, agentPort, agentTlsPort } = this.#deps;
    const asks = secureName === undefined ? http : secureHttp(cluster);
    if (asks === undefined) {
      return { kind: 'unknown', why: 'the operator has no certificate for it yet' };
    }
    const host = urlHostOf(address);
    const origin =
      secureName === undefined ? `http://${host}:${agentPort}` : `https://${host}:${agentTlsPort}`;
    const named = secureName === undefined ? {} : { serverName: secureName };
    return asks.send({ url: new URL(`${origin}${path}`).href, ...named, timeoutMs }, signal);
  }

  /** The report after `answer`. By now the address may belong to another Pod. */
  reportAfter(answer: HttpAnswer, podUid: string, before: Heard | undefined): Heard | undefined {
    const heardAtMs = this.#deps.clock.nowMs();
    if (answer.kind === 'answered' && answer.status === 304 && before !== undefined) {
      return { ...before, heardAtMs, reachable: true };
    }
    const isPage = answer.kind === 'answered' && answer.status === 200;
    const status = isPage ? parseAgentStatus(parseJson(answer.body)) : undefined;
    if (status !== undefined && !('invalid' in status) && status.podUid === podUid) {
      return { kind: 'heard', status, heardAtMs, reachable: true };
    }
    return before === undefined ? undefined : { ...before, reachable: false };
  }
}
