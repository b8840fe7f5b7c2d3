import type { PasswordVerdict } from './auth-api.ts';
import type { Refusal } from './member-api.ts';

/**
 * Error messages of etcd (3.5–3.7, prefix `etcdserver: `) and gRPC, and their meanings. Only this module matches them.
 */
const TEXTS: readonly (readonly [text: string, refusal: Refusal])[] = [
  ['unhealthy cluster', 'unhealthy-cluster'],
  ['can only promote a learner member which is in sync with leader', 'learner-not-ready'],
  ['can only promote a learner member', 'not-a-learner'],
  ['too many learner members in cluster', 'too-many-learners'],
  ['member ID already exist', 'already-listed'],
  ['Peer URLs already exists', 'already-listed'],
  ['member not found', 'not-found'],
  ['re-configuration failed due to not enough started members', 'not-enough-started'],
  ['not leader', 'not-leader'],
  ['bad leader transferee', 'bad-transferee'],
  ['rpc not supported for learner', 'learner-cannot'],
  ['permission denied', 'permission-denied'],
  // grpc-js 1.14: the call was never sent, so it cannot have been applied.
  ['No connection established', 'not-reached'],
];

/**
 * Returns the rejection that an error message indicates. Returns undefined if etcd failed instead of rejecting the
 * call, or did not respond to a call that was sent.
 */
export function refusalIn(text: string): Refusal | undefined {
  const known = TEXTS.find(([part]) => text.includes(part));
  return (
    known?.[1] ??
    (/etcdserver: (?!request timed out|no leader|leader changed|server stopped|too many requests)/.test(text)
      ? 'other'
      : undefined)
  );
}

/** etcd's messages for a rejected password (3.5–3.7). A nonexistent user gets the same message as a wrong password. */
const PASSWORD_TEXTS: readonly (readonly [text: string, verdict: PasswordVerdict])[] = [
  ['authentication failed, invalid user ID or password', 'wrong'],
  ['password was given for no password user', 'no-password'],
];

/** Returns the password verdict in an error message, or undefined if the error has another cause. */
export function passwordVerdictIn(text: string): PasswordVerdict | undefined {
  return PASSWORD_TEXTS.find(([part]) => text.includes(part))?.[1];
}

/** Returns whether the error message says that the user or role does not exist. */
export function isUserOrRoleNotFound(text: string): boolean {
  return /\b(?:user|role) name not found\b/.test(text);
}

/** Returns whether etcd rejected a call because the caller is anonymous or lacks the role root. */
export function isAccessDenied(text: string): boolean {
  return /etcdserver: (user name is empty|permission denied|user name not found)/.test(text);
}

/** Returns whether etcd rejected a password because it has authentication disabled. */
export function isAuthDisabled(text: string): boolean {
  return text.includes('authentication is not enabled');
}

/** Returns whether etcd rejected a JWT because users or roles have changed since it was issued. */
export function isTokenOutdated(text: string): boolean {
  return text.includes('revision of auth store is old');
}

/** Returns whether etcd rejected a call because its revision is already compacted. */
export function isAlreadyCompacted(text: string): boolean {
  return text.includes('required revision has been compacted');
}

/** Returns why etcd has rejected a write that a retry cannot help. */
export function writeRefusalIn(text: string): 'too-large' | 'no-space' | undefined {
  if (/request is too large|received message larger than max/.test(text)) {
    return 'too-large';
  }
  return text.includes('database space exceeded') ? 'no-space' : undefined;
}

/**
 * Returns the cause in the error message of a failed call, without gRPC's codes, timestamps and durations. Returns
 * undefined if the call only timed out or was aborted.
 */
export function causeOfFailure(text: string): string | undefined {
  const connectionError =
    /Last error: (?:Error: )?(.*?)(?: \(\d{4}-[^)]*\))?\.?(?: Resolution note:.*)?$/s.exec(text);
  if (connectionError === null && /deadline.exceeded|aborted|call cancelled|timed out|timeout/i.test(text)) {
    return undefined;
  }
  return (connectionError?.[1] ?? text.replace(/^\d+ [A-Z_]+: /, '')).trim();
}
