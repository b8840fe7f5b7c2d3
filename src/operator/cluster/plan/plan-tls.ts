/** How a cluster switches to TLS and back: in steps, each of which is rolled out to all Pods. */

import type { SecuritySpec } from '../../../api/types/security-spec.ts';
import { isClientTlsOn, isPeerTlsOn } from '../../../api/validation/security-rules.ts';
import { isPlain, type TlsMode } from '../../../resources/tls-mode.ts';

export type TlsView = {
  readonly security: SecuritySpec | undefined;
  /** The mode of the current template; null while there is no StatefulSet. */
  readonly template: TlsMode | null;
  /** Whether every Pod has the current template, and every member serves under the URL in the member list. */
  readonly isSettled: boolean;
  /** Those of the Pods that exist. */
  readonly modes: readonly TlsMode[];
  /** Whether every member has accepted both TLS and plain text long enough for clients to switch. */
  readonly haveClientsHadTime: boolean;
  /** Whether etcd's authentication may be on. Agents prove who they are by certificate, so TLS then has to stay. */
  readonly mayAuthBeOn: boolean;
};

export type TlsPlan = {
  /** The mode for the template. */
  readonly mode: TlsMode;
  /** The mode that the spec asks for. */
  readonly goal: TlsMode;
  /** Whether the next step waits for clients to switch. */
  readonly isForClients: boolean;
};

const CLIENT_WAY: readonly TlsMode['client'][] = ['plain', 'both', 'tls'];
const PEER_WAY: readonly TlsMode['peer'][] = ['plain', 'prepared', 'tls'];

/**
 * A new cluster starts in the wanted mode. A running one takes the next step only when every member has taken the
 * last one and clients had time to switch. Then every member accepts connections from the first member that goes on
 * (F82). A step that not every member has taken can be taken back at once, since it may be what members fail of.
 */
export function planTls(view: TlsView): TlsPlan {
  const { security, template } = view;
  const goal = tlsGoalOf(security);
  const isForClients = template?.client === 'both' && !view.haveClientsHadTime;
  if (template === null) {
    return { mode: goal, goal, isForClients };
  }
  const next = nextMode(view, template, goal);
  const mayGo = view.isSettled || isWayBack(view.modes, template, next);
  return { mode: mayGo && !isForClients ? next : template, goal, isForClients };
}

/** Whether some Pods are still as they were before the last step, and all others have just taken it. */
function isWayBack(modes: readonly TlsMode[], template: TlsMode, next: TlsMode): boolean {
  return (
    modes.some((mode) => isSameMode(mode, next)) &&
    modes.every((mode) => isSameMode(mode, next) || isSameMode(mode, template))
  );
}

function isSameMode(one: TlsMode, other: TlsMode): boolean {
  return one.client === other.client && one.peer === other.peer;
}

function nextMode({ mayAuthBeOn }: TlsView, template: TlsMode, goal: TlsMode): TlsMode {
  return {
    client:
      mayAuthBeOn && goal.client === 'plain'
        ? template.client
        : stepTowards(CLIENT_WAY, template.client, goal.client),
    peer: stepTowards(PEER_WAY, template.peer, goal.peer),
  };
}

/** The mode that the spec asks for. */
export function tlsGoalOf(security: SecuritySpec | undefined): TlsMode {
  return {
    client: isClientTlsOn(security) ? 'tls' : 'plain',
    peer: isPeerTlsOn(security) ? 'tls' : 'plain',
  };
}

/** Whether nothing is encrypted now, nor will be. */
export function needsNoCertificates({ mode, goal }: Pick<TlsPlan, 'mode' | 'goal'>): boolean {
  return isPlain(mode) && isPlain(goal);
}

function stepTowards<T>(way: readonly T[], from: T, to: T): T {
  const [at, end] = [way.indexOf(from), way.indexOf(to)];
  return way[at + Math.sign(end - at)] ?? to;
}
