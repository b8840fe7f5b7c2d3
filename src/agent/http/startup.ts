import type { Answer } from '../../adapters/etcd/member-api.ts';
import { refusalIn } from '../../adapters/etcd/refusal.ts';

/**
 * Whether clients may be sent to an etcd that gave this answer on its client port. One that refuses its agent serves, too:
 * somebody has turned authentication on by hand, and the agent can do nothing for it.
 */
export function mayTakeClients(answer: Answer<unknown>, isDefragDue: boolean): boolean {
  if (answer.kind === 'answered') {
    return !isDefragDue;
  }
  const refusal = refusalIn(answer.why);
  return refusal !== undefined && refusal !== 'not-reached';
}
