import { signingKeyProblem } from '../../../cluster/auth/signing-keys.ts';
import { SECRET } from '../../../resources/kubernetes-resource-kinds.ts';
import { jwtOf, signingKeyOf } from '../../../resources/token-signing-key.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { blockedBy, CONTINUE, failed } from './run-reconcile-steps.ts';

/** Stops the steps that replace Pods while a new Pod could not start with the key that signs JWTs. */
export const checkSigningKey: ReconcileStep = async ({ resolved: { spec, namespace }, records }, signal) => {
  const jwt = jwtOf(spec);
  if (jwt === undefined) {
    return CONTINUE;
  }
  const key = signingKeyOf(jwt);
  const outcome = await records.read(SECRET, { namespace, name: key.name }, signal);
  if (outcome.kind !== 'done' && outcome.kind !== 'not-found') {
    return failed(`Secret ${key.name}`, outcome);
  }
  const problem = signingKeyProblem(outcome.kind === 'done' ? outcome.value : undefined, key);
  return problem === undefined
    ? CONTINUE
    : blockedBy({ ...problem, message: `${problem.message} Until then, the operator replaces no Pod.` });
};
