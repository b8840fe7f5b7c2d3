import { refusalIn } from '../../adapters/etcd/classify-error.ts';
import type { Answer } from '../../adapters/etcd/member-api.ts';

/**
 * Returns whether clients may be sent to an etcd that gave this response on its client port. An etcd that rejects its
 * agent also counts as serving: a user enabled authentication manually, and the agent cannot change that.
 */
export function canAcceptClients(answer: Answer<unknown>, isDefragDue: boolean): boolean {
  if (answer.kind === 'answered') {
    return !isDefragDue;
  }
  const refusal = refusalIn(answer.why);
  return refusal !== undefined && refusal !== 'not-reached';
}
