/** Plans the switch to or from TLS. The switch takes several steps, and each step is rolled out to all Pods. */

import type { SecuritySpec } from '../../../api/types/security-spec.ts';
import { mayAuthBeOn } from '../../../cluster/desired-auth-state.ts';
import { isBeforeFirstStart, migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { isSettled, outageDeadlineMs } from '../../../cluster/members/find-unhealthy-members.ts';
import { mayVote, membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { quorumOf } from '../../../model/member.ts';
import { SCHEMES, type Scheme } from '../../../model/member-names-and-urls.ts';
import { workloadOf } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { isPlain, type TlsMode, tlsGoalOf } from '../../../resources/tls-mode.ts';
import { CLIENT_RELOAD_MS } from '../../tls/plan-ca-rotation.ts';

export type TlsView = {
  readonly security: SecuritySpec | undefined;
  /** The mode of the current template. Null if no member has ever been started. */
  readonly template: TlsMode | null;
  /** Whether every Pod has the current template, and every member serves under its URL in the member list. */
  readonly isSettled: boolean;
  /** The last mode in which all members served. */
  readonly served: TlsMode | undefined;
  /** During a lasting outage, the scheme of the peer URLs that most voters have in the member list. */
  readonly listedInOutage: Scheme | undefined;
  /** Whether every member has accepted both TLS and plaintext for long enough for clients to switch. */
  readonly haveClientsHadTime: boolean;
  /**
   * Whether etcd authentication may be enabled. Agents authenticate by certificate, so client TLS must then stay on.
   */
  readonly mayAuthBeOn: boolean;
};

export type TlsPlan = {
  /** The mode for the template. */
  readonly mode: TlsMode;
  /** The mode that the spec requests. */
  readonly goal: TlsMode;
  /** Whether the next step is waiting for clients to switch. */
  readonly isForClients: boolean;
};

type ClientMode = TlsMode['client'];

const CLIENT_STEPS: readonly ClientMode[] = ['plain', 'both', 'tls'];
const PEER_STEPS: readonly TlsMode['peer'][] = ['plain', 'prepared', 'tls'];

/**
 * Plans the next TLS mode. A new cluster starts in the desired mode. A running cluster takes the next step only after
 * every member has completed the previous step and clients have had time to switch. That way, every member accepts
 * connections from the first member that advances (F82). The return from an incomplete step never waits, because the
 * step may be the reason that members fail.
 *
 * A member needs a quorum to update its peer URL, so members that get a new scheme at once cannot reach each other.
 * During an outage, the peers therefore get the scheme that they are listed with, and the step is repeated later.
 */
export function planTls(view: TlsView): TlsPlan {
  const plan = planStep(view);
  if (view.listedInOutage === undefined || view.template === null) {
    return plan;
  }
  const withoutTls = plan.mode.peer === 'plain' ? 'plain' : 'prepared';
  return { ...plan, mode: { ...plan.mode, peer: view.listedInOutage === 'https' ? 'tls' : withoutTls } };
}

function planStep(view: TlsView): TlsPlan {
  const { security, template } = view;
  const goal = tlsGoalOf(security);
  const isForClients = template?.client === 'both' && goal.client !== 'optional' && !view.haveClientsHadTime;
  if (template === null) {
    return { mode: goal, goal, isForClients };
  }
  const next = nextMode(view, template, goal);
  if (view.served !== undefined && isSameMode(next, view.served) && !isSameMode(next, template)) {
    return { mode: next, goal, isForClients: false };
  }
  return { mode: view.isSettled && !isForClients ? next : template, goal, isForClients };
}

export function tlsViewOf(observed: ObservedCluster, served: TlsMode | undefined): TlsView {
  const { pods, cluster, nowMs } = observed;
  const template = isBeforeFirstStart(observed) ? null : currentModeOf(observed);
  const isOutage = nowMs >= (outageDeadlineMs(observed) ?? Number.POSITIVE_INFINITY);
  // Plain peers can join a source that uses auto-TLS, whose members are listed with https.
  const mayMixSchemes =
    template?.peer === 'plain' &&
    (cluster.spec.migration?.peerAutoTLS === true || migrationOfCluster(observed) !== undefined);
  return {
    security: cluster.spec.security,
    template,
    isSettled: isSettled(observed),
    // Without a record, the Pods that an unfinished step has not reached yet show the previous mode.
    served: served ?? pods.find(({ tls }) => template !== null && !isSameMode(tls, template))?.tls,
    listedInOutage: isOutage && !mayMixSchemes ? listedSchemeOf(observed) : undefined,
    haveClientsHadTime: nowMs >= clientSwitchDeadlineMs(observed),
    mayAuthBeOn: mayAuthBeOn(observed),
  };
}

/** The Pods outlive a StatefulSet that is re-created. Without either, the agents still need TLS to authenticate. */
function currentModeOf(observed: ObservedCluster): TlsMode | null {
  const goal = tlsGoalOf(observed.cluster.spec.security);
  const assumed: TlsMode | null =
    goal.client === 'plain' && mayAuthBeOn(observed) ? { ...goal, client: 'optional' } : null;
  return (workloadOf(observed) ?? observed.pods[0])?.tls ?? assumed;
}

/** Returns the scheme of most voters. A single voter needs no connection, so its scheme does not matter. */
function listedSchemeOf(observed: ObservedCluster): Scheme | undefined {
  const { members, source } = membershipOf(observed);
  // The status has the URLs that the Pods listen on, which can differ from the member list.
  const voters = source === 'status' ? [] : members.filter(mayVote);
  const needed = Math.max(quorumOf(voters.length), 2);
  return SCHEMES.find(
    (scheme) => voters.filter(({ peerURL }) => peerURL.startsWith(`${scheme}:`)).length >= needed,
  );
}

/** Returns the deadline for clients to switch, counted from the creation of the newest Pod. */
export function clientSwitchDeadlineMs({ pods }: ObservedCluster): number {
  return Math.max(...pods.map(({ createdAtMs }) => createdAtMs), 0) + CLIENT_RELOAD_MS;
}

export function isSameMode(one: TlsMode, other: TlsMode): boolean {
  return one.client === other.client && one.peer === other.peer;
}

function nextMode(view: TlsView, template: TlsMode, goal: TlsMode): TlsMode {
  return {
    client: nextClientMode(template.client, goal.client, view.mayAuthBeOn),
    peer: stepTowards(PEER_STEPS, template.peer, goal.peer),
  };
}

function nextClientMode(from: ClientMode, goal: ClientMode, needsTls: boolean): ClientMode {
  if (goal === 'plain' && needsTls) {
    return from;
  }
  // Agents in the mode `optional` use only TLS, so that mode must never run next to a plain member.
  if (from === 'optional') {
    return goal === 'plain' ? 'both' : goal;
  }
  if (goal === 'optional') {
    return from === 'plain' ? 'both' : goal;
  }
  return stepTowards(CLIENT_STEPS, from, goal);
}

/** Returns whether both the planned and the desired mode are plaintext. */
export function needsNoCertificates({ mode, goal }: Pick<TlsPlan, 'mode' | 'goal'>): boolean {
  return isPlain(mode) && isPlain(goal);
}

function stepTowards<T>(steps: readonly T[], from: T, to: T): T {
  const [at, end] = [steps.indexOf(from), steps.indexOf(to)];
  return steps[at + Math.sign(end - at)] ?? to;
}
