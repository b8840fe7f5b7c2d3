import type { AuthChange } from '../../../../model/etcd-auth.ts';
import { type ClusterEvent, event } from './cluster-events.ts';

/** More names are only counted; the spec has them all. */
const NAMES_MAX = 8;
/** The longest name that can be declared; users that somebody else made may have longer ones. */
const NAME_CHARS_MAX = 64;

/** The Events for these changes. They have the names of users and roles, and never a password. */
export function authEvents(changes: readonly AuthChange[]): readonly ClusterEvent[] {
  const kinds = new Set(changes.map(({ kind }) => kind));
  const sentences = [
    ...sentencesOf('Users', changes.flatMap(userFate)),
    ...sentencesOf('Roles', changes.flatMap(roleFate)),
  ];
  return [
    ...(sentences.length === 0 ? [] : [event('AuthChanged', sentences.join(' '))]),
    ...(kinds.has('enable') ? [event('AuthEnabled', 'etcd asks clients who they are.')] : []),
    ...(kinds.has('disable') ? [event('AuthDisabled', 'etcd no longer asks clients who they are.')] : []),
  ];
}

type Fate = { readonly name: string; readonly fate: 'added' | 'removed' | 'changed' };

function userFate(change: AuthChange): readonly Fate[] {
  switch (change.kind) {
    case 'add-user':
      return [{ name: change.user, fate: 'added' }];
    case 'delete-user':
      return [{ name: change.user, fate: 'removed' }];
    case 'change-password':
    case 'grant-role':
    case 'revoke-role':
      return [{ name: change.user, fate: 'changed' }];
    default:
      return [];
  }
}

function roleFate(change: AuthChange): readonly Fate[] {
  switch (change.kind) {
    case 'add-role':
      return [{ name: change.role, fate: 'added' }];
    case 'delete-role':
      return [{ name: change.role, fate: 'removed' }];
    case 'grant-permission':
    case 'revoke-permission':
      return [{ name: change.role, fate: 'changed' }];
    default:
      return [];
  }
}

/**
 * A user that was added is not also reported as changed; one that was removed and added again is reported as changed.
 */
function sentencesOf(what: string, fates: readonly Fate[]): readonly string[] {
  const byName = new Map<string, Fate['fate']>();
  for (const { name, fate } of fates) {
    const before = byName.get(name);
    byName.set(name, before === 'removed' && fate !== 'removed' ? 'changed' : (before ?? fate));
  }
  return (['added', 'removed', 'changed'] as const).flatMap((fate) => {
    const names = [...byName].filter(([, each]) => each === fate).map(([name]) => name);
    return names.length === 0 ? [] : [`${what} ${fate}: ${listOf(names)}.`];
  });
}

function listOf(names: readonly string[]): string {
  const named = names.slice(0, NAMES_MAX).map((name) => name.slice(0, NAME_CHARS_MAX));
  const more = names.length - named.length;
  return more === 0 ? named.join(', ') : `${named.join(', ')} and ${more} more`;
}
