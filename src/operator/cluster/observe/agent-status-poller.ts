/**
 * Follows the status of the agents. A change is seen within a second. Each agent sends its reports in one open response,
 * which costs far less than a request for each report. An agent of an earlier release ends the response after one report.
 */

import { parseAgentStatus } from '../../../model/agent-status.ts';
import type { PeerLinks } from '../../../model/peer-links.ts';
import { parsePeerLinks } from '../../../model/peer-links.ts';
import type { AgentReport } from '../../../resources/read/observed-cluster.ts';
import { FIRST_ANSWER_MS_MAX } from '../../../resources/read/observed-cluster.ts';
import { pause } from '../../../runtime/abort-signals.ts';
import { type BackoffRule, backoffDelayMs } from '../../../runtime/backoff.ts';
import type { Clock } from '../../../runtime/clock.ts';
import type { HttpClient, HttpClientResult } from '../../../runtime/http-client.ts';
import { urlHostOf } from '../../../runtime/ip-address.ts';
import { parseJson } from '../../../runtime/parse-json.ts';

/** A Pod whose agent is polled for its status. */
export type FollowedPod = {
  readonly uid: string;
  readonly address: string;
  /** The name in the agent's certificate, if the agent is polled over TLS. */
  readonly secureName?: string;
};

type ReceivedReport = Extract<AgentReport, { kind: 'heard' }>;

type AgentWatchDeps = {
  readonly http: HttpClient;
  /** Returns the TLS client for the agents, or undefined while the operator has no client certificate for them. */
  readonly secureHttp: () => HttpClient | undefined;
  readonly agentPort: number;
  readonly agentTlsPort: number;
  readonly clock: Clock;
  readonly random: () => number;
  /** Called when an agent reports a change, starts or stops responding, or misses the first-response timeout. */
  readonly onChange: () => void;
};

/**
 * The interval between an agent's reports while nothing changes. A lost node does not close its connections, so the
 * loss goes unnoticed for this long. A lost quorum must be reported within 30 s.
 */
const WAIT_SECONDS = 20;
/** The response timeout, in addition to the long-poll wait. Agents respond from memory. */
const ANSWER_MS_MAX = 3_000;
/**
 * An agent responds within a second after its Pod gets an IP address, and polling stops soon after a Pod is deleted.
 */
const BACKOFF: BackoffRule = { baseMs: 100, capMs: 5_000 };

/**
 * The minimum interval between polls that return no change. An agent with too many open requests responds immediately.
 */
const UNCHANGED_POLL_MS_MIN = 1_000;

type Followed = FollowedPod & {
  readonly stop: AbortController;
  readonly sinceMs: number;
  report: ReceivedReport | undefined;
  /** A newer status with the ETag of `report`. Only its counters differ, so it is parsed when it is needed. */
  unparsed: string | undefined;
};

/** Polls the agents of one cluster. */
export class AgentStatusPoller {
  readonly #deps: AgentWatchDeps;
  readonly #signal: AbortSignal;
  readonly #followed = new Map<string, Followed>();

  /** All requests are canceled when `signal` aborts. */
  constructor(deps: AgentWatchDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#signal = signal;
  }

  /** Sets the Pods whose agents are polled. An empty list stops all requests. */
  follow(pods: readonly FollowedPod[]): void {
    for (const [uid, followed] of this.#followed) {
      const isSame = (pod: FollowedPod): boolean =>
        pod.uid === uid && pod.address === followed.address && pod.secureName === followed.secureName;
      if (!pods.some(isSame)) {
        followed.stop.abort();
        this.#followed.delete(uid);
      }
    }
    for (const pod of pods) {
      if (!this.#followed.has(pod.uid)) {
        this.#followed.set(pod.uid, this.#start(pod));
      }
    }
  }

  /**
   * Returns the last report of a Pod's agent, with monotonic-clock times, or undefined if the agent is not being
   * polled.
   */
  reportOf(podUid: string): AgentReport | undefined {
    const followed = this.#followed.get(podUid);
    if (followed === undefined) {
      return undefined;
    }
    if (followed.unparsed !== undefined && followed.report !== undefined) {
      const status = statusIn(followed.unparsed, podUid) ?? followed.report.status;
      Object.assign(followed, { report: { ...followed.report, status }, unparsed: undefined });
    }
    const { report, sinceMs } = followed;
    return report ?? { kind: 'never', polledSinceMs: sinceMs };
  }

  /**
   * Asks an agent to read the formation record now. The caller repeats the request until the agent's report changes.
   */
  async signal(podUid: string, signal: AbortSignal): Promise<void> {
    const followed = this.#followed.get(podUid);
    if (followed !== undefined) {
      await this.#send(followed, { path: '/recheck', timeoutMs: ANSWER_MS_MAX }, signal);
    }
  }

  /** Asks the agent in a Pod to which members its etcd is connected now. */
  async links(podUid: string, signal: AbortSignal): Promise<PeerLinks | undefined> {
    const followed = this.#followed.get(podUid);
    const answer =
      followed && (await this.#send(followed, { path: '/links', timeoutMs: ANSWER_MS_MAX }, signal));
    return answer?.kind === 'answered' ? parsePeerLinks(parseJson(answer.body)) : undefined;
  }

  /** Asks the agent in a Pod whether its member is a voter and completes a linearizable read now. */
  async serves(podUid: string, signal: AbortSignal): Promise<boolean> {
    const followed = this.#followed.get(podUid);
    const answer =
      followed && (await this.#send(followed, { path: '/readyz', timeoutMs: ANSWER_MS_MAX }, signal));
    return answer?.kind === 'answered' && answer.status === 200;
  }

  #start(pod: FollowedPod): Followed {
    const followed: Followed = {
      ...pod,
      stop: new AbortController(),
      sinceMs: this.#deps.clock.nowMs(),
      report: undefined,
      unparsed: undefined,
    };
    const signal = AbortSignal.any([this.#signal, followed.stop.signal]);
    void this.#poll(followed, signal);
    void this.#notifyIfUnresponsive(followed, signal);
    return followed;
  }

  /**
   * Calls `onChange` if the agent misses the first-response timeout, because no other event would trigger a reconcile.
   */
  async #notifyIfUnresponsive(followed: Followed, signal: AbortSignal): Promise<void> {
    await pause(FIRST_ANSWER_MS_MAX + 1, signal);
    if (!signal.aborted && followed.report === undefined) {
      this.#deps.onChange();
    }
  }

  async #poll(followed: Followed, signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted; ) {
      const requestedMs = this.#deps.clock.nowMs();
      const before = followed.report;
      await this.#requestStatus(followed, signal);
      const isReachable = followed.report?.reachable === true;
      failures = isReachable ? 0 : failures + 1;
      if (failures > 0) {
        await pause(backoffDelayMs(BACKOFF, failures, this.#deps.random), signal);
      } else if (followed.report?.status.etag === before?.status.etag) {
        await pause(Math.max(0, UNCHANGED_POLL_MS_MIN - (this.#deps.clock.nowMs() - requestedMs)), signal);
      }
    }
  }

  async #requestStatus(pod: Followed, signal: AbortSignal): Promise<void> {
    const since = pod.report?.reachable === true ? pod.report.status.etag : undefined;
    const query = new URLSearchParams({ since: since ?? '', wait: `${WAIT_SECONDS}s`, follow: '' });
    const [path, waitMs] = since === undefined ? ['/status', 0] : [`/status?${query}`, WAIT_SECONDS * 1_000];
    let hasLines = false;
    const onLine = (line: string): void => {
      hasLines = true;
      this.#receive(pod, line);
    };
    const answer = await this.#send(pod, { path, timeoutMs: waitMs + ANSWER_MS_MAX, onLine }, signal);
    const body = answer.kind === 'answered' && answer.status === 200 ? answer.body : undefined;
    if (!signal.aborted && !(hasLines && body === '')) {
      this.#receive(pod, body);
    }
  }

  /** Updates the report from the text of a status. `text` is undefined if the agent did not respond. */
  #receive(pod: Followed, text: string | undefined): void {
    const before = pod.report;
    const reportedAtMs = this.#deps.clock.nowMs();
    if (before?.reachable === true && text?.endsWith(`"etag":"${before.status.etag}"}`) === true) {
      Object.assign(pod, { report: { ...before, reportedAtMs }, unparsed: text });
      return;
    }
    const status = statusIn(text ?? '', pod.uid);
    if (status === undefined) {
      pod.report = before && { ...before, reachable: false };
    } else {
      Object.assign(pod, {
        report: { kind: 'heard', status, reportedAtMs, reachable: true },
        unparsed: undefined,
      });
    }
    // Each response is a new object, so compare the ETags, which change only when something relevant changes.
    if (pod.report?.status.etag !== before?.status.etag || pod.report?.reachable !== before?.reachable) {
      this.#deps.onChange();
    }
  }

  async #send(
    { address, secureName }: FollowedPod,
    {
      path,
      ...options
    }: { readonly path: string; readonly timeoutMs: number; readonly onLine?: (line: string) => void },
    signal: AbortSignal,
  ): Promise<HttpClientResult> {
    const { http, secureHttp, agentPort, agentTlsPort } = this.#deps;
    const client = secureName === undefined ? http : secureHttp();
    if (client === undefined) {
      return { kind: 'unknown', why: 'the operator has no client certificate for this agent yet' };
    }
    const host = urlHostOf(address);
    const origin =
      secureName === undefined ? `http://${host}:${agentPort}` : `https://${host}:${agentTlsPort}`;
    const named = secureName === undefined ? {} : { serverName: secureName };
    return client.send({ url: new URL(`${origin}${path}`).href, ...named, ...options }, signal);
  }
}

/** Parses a status. A status from another Pod is ignored, because IP addresses are reused. */
function statusIn(text: string, podUid: string): ReceivedReport['status'] | undefined {
  const status = parseAgentStatus(parseJson(text));
  return 'invalid' in status || status.podUid !== podUid ? undefined : status;
}
