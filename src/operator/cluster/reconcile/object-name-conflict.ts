import type { Problem } from '../../../model/problem-reason-and-message.ts';

/** Returns the problem for a name conflict. `what` is the kind and name of an object that belongs to another owner. */
export function nameTaken(what: string): Problem<'NameTaken'> {
  return {
    reason: 'NameTaken',
    message: `${what} already exists and does not belong to this cluster. The operator does not modify it. Use a different name for the cluster.`,
  };
}
