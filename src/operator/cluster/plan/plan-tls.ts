/** Plans the switch to or from TLS. The switch takes several steps, and each step is rolled out to all Pods. */

import type { SecuritySpec } from '../../../api/types/security-spec.ts';
import { isPlain, type TlsMode, tlsGoalOf } from '../../../resources/tls-mode.ts';

export type TlsView = {
  readonly security: SecuritySpec | undefined;
  /** The mode of the current template. Null if no member has ever been started. */
  readonly template: TlsMode | null;
  /** Whether every Pod has the current template, and every member serves under its URL in the member list. */
  readonly isSettled: boolean;
  /** The modes of the existing Pods. */
  readonly modes: readonly TlsMode[];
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
 * connections from the first member that advances (F82). An incomplete step can be rolled back immediately, because the
 * step may be the reason that members fail.
 */
export function planTls(view: TlsView): TlsPlan {
  const { security, template } = view;
  const goal = tlsGoalOf(security);
  const isForClients = template?.client === 'both' && goal.client !== 'optional' && !view.haveClientsHadTime;
  if (template === null) {
    return { mode: goal, goal, isForClients };
  }
  const next = nextMode(view, template, goal);
  const mayGo = view.isSettled || isRollback(view.modes, template, next);
  return { mode: mayGo && !isForClients ? next : template, goal, isForClients };
}

/**
 * Returns whether `next` undoes an incomplete step: some Pods still have that mode, and all others have the template's.
 */
function isRollback(modes: readonly TlsMode[], template: TlsMode, next: TlsMode): boolean {
  return (
    modes.some((mode) => isSameMode(mode, next)) &&
    modes.every((mode) => isSameMode(mode, next) || isSameMode(mode, template))
  );
}

export function isSameMode(one: TlsMode, other: TlsMode): boolean {
  return one.client === other.client && one.peer === other.peer;
}

function nextMode({ mayAuthBeOn }: TlsView, template: TlsMode, goal: TlsMode): TlsMode {
  return {
    client: nextClientMode(template.client, goal.client, mayAuthBeOn),
    peer: stepTowards(PEER_STEPS, template.peer, goal.peer),
  };
}

function nextClientMode(from: ClientMode, goal: ClientMode, mayAuthBeOn: boolean): ClientMode {
  if (goal === 'plain' && mayAuthBeOn) {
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
