import type { Problem } from '../../../model/problem.ts';

/** `what`: kind and name of an object that belongs to somebody else. */
export function nameTaken(what: string): Problem<'NameTaken'> {
  return {
    reason: 'NameTaken',
    message: `${what} exists and was not made for this cluster, so it stays as it is. Give the cluster another name.`,
  };
}
