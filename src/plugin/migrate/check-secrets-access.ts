/** Checks whether the operator may use Secrets in the namespace of the new cluster. */

import { checkAccess } from '../../adapters/kube/access-review.ts';
import { secretsBindingCommand } from '../../resources/diagnosis/suggested-command-builders.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { findOperators } from '../inspect/find-operators.ts';
import type { PlanCheck } from './probe-source.ts';
import type { PlanStep } from './recognize-source.ts';

const VERBS = ['get', 'create', 'update'];

/** Returns the check, and the step that grants the access if the operator is known to lack it. */
export async function checkSecretsAccess(
  { api, transport, namespace }: Pick<Access, 'api' | 'transport' | 'namespace'>,
  kubectl: string,
  signal: AbortSignal,
): Promise<{ readonly check: PlanCheck; readonly steps: readonly PlanStep[] }> {
  const result = (verdict: PlanCheck['verdict'], message: string, steps: readonly PlanStep[] = []) => ({
    check: { about: 'Secrets', verdict, message },
    steps,
  });
  const needed = `The operator needs access to the Secrets in namespace ${namespace}`;
  const [operator, ...others] = (await findOperators(api, signal)) ?? [];
  const binding = others.length === 0 ? operator?.secretsAccess : undefined;
  if (binding === undefined) {
    return result(
      'unchecked',
      `${needed}. If it lacks that access, the status of the new cluster says what to do.`,
    );
  }
  const command = secretsBindingCommand(kubectl, binding);
  const { serviceAccount } = binding;
  const reviews = await Promise.all(
    VERBS.map((verb) =>
      checkAccess(transport, { verb, group: '', resource: 'secrets', namespace, serviceAccount }, signal),
    ),
  );
  if (reviews.some((review) => review.kind === 'done' && !review.value)) {
    return result('warning', `${needed}, and does not have it yet. The steps below grant it.`, [
      { title: 'Let the operator manage the Secrets in this namespace:', commands: [command] },
    ]);
  }
  return reviews.every(({ kind }) => kind === 'done')
    ? result('passed', `The operator may manage the Secrets in namespace ${namespace}.`)
    : result(
        'unchecked',
        `${needed}, which could not be checked. If it lacks that access, an administrator must run: ${command}`,
      );
}
