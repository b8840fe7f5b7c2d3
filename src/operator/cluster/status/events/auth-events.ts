import type { AuthChange } from '../../../../model/etcd-auth.ts';
import { type ClusterEvent, event } from './cluster-events.ts';

/** Further names are only counted. The spec has the full list. */
const NAMES_MAX = 8;
/** The longest name that the spec allows. Users that were created outside of the operator may have longer names. */
const NAME_CHARS_MAX = 64;

/** Returns the Events for these changes. The messages contain user and role names, but never a password. */
export function authEvents(changes: readonly AuthChange[]): readonly ClusterEvent[] {
  const kinds = new Set(changes.map(({ kind }) => kind));
  const users = changes.flatMap((each) => ('user' in each ? namedChange(each.user, each) : []));
  const roles = changes.flatMap((each) =>
    'role' in each && !('user' in each) ? namedChange(each.role, each) : [],
  );
  const sentences = [...sentencesOf('Users', users), ...sentencesOf('Roles', roles)];
  return [
    ...(sentences.length === 0 ? [] : [event('AuthChanged', sentences.join(' '))]),
    ...(kinds.has('enable') ? [event('AuthEnabled', 'Authentication is enabled.')] : []),
    ...(kinds.has('disable') ? [event('AuthDisabled', 'Authentication is disabled.')] : []),
  ];
}

type NamedChange = { readonly name: string; readonly action: 'added' | 'removed' | 'changed' };

function namedChange(name: string, { kind }: AuthChange): NamedChange {
  if (kind.startsWith('add-')) {
    return { name, action: 'added' };
  }
  return { name, action: kind.startsWith('delete-') ? 'removed' : 'changed' };
}

/**
 * Summarizes the changes. An added user is not also reported as changed. A user that was removed and added again is
 * reported as changed.
 */
function sentencesOf(what: string, entries: readonly NamedChange[]): readonly string[] {
  const byName = new Map<string, NamedChange['action']>();
  for (const { name, action } of entries) {
    const before = byName.get(name);
    byName.set(name, before === 'removed' && action !== 'removed' ? 'changed' : (before ?? action));
  }
  return (['added', 'removed', 'changed'] as const).flatMap((action) => {
    const names = [...byName].filter(([, each]) => each === action).map(([name]) => name);
    return names.length === 0 ? [] : [`${what} ${action}: ${listOf(names)}.`];
  });
}

function listOf(names: readonly string[]): string {
  const named = names.slice(0, NAMES_MAX).map((name) => name.slice(0, NAME_CHARS_MAX));
  const more = names.length - named.length;
  return more === 0 ? named.join(', ') : `${named.join(', ')} and ${more} more`;
}
