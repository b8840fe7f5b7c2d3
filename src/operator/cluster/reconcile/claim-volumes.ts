import { claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM } from '../../../resources/kinds.ts';
import { claimNameOf } from '../../../resources/names.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step.ts';
import { CONTINUE } from './step.ts';

/**
 * Creates the claims of new Pods before the StatefulSet is scaled. Its controller creates claim and Pod at once, and
 * the scheduler retries a Pod only a second later if it does not know the claim yet (measured with 1.34). These
 * claims also get the size that the spec asks for now, which the immutable claim templates may not have.
 *
 * Errors, such as from a quota, are ignored: the controller gets the same ones and reports them on the StatefulSet.
 */
export const claimVolumes: ReconcileStep = {
  name: 'claims',
  run: async (context, signal) => {
    const { observed, records, resolved } = context;
    const template = claimTemplateOf(resolved);
    if (template === undefined) {
      return CONTINUE;
    }
    const { metadata, ...claim } = template;
    await Promise.all(
      unclaimed(context).map((name) =>
        records.create(
          CLAIM,
          { ...claim, metadata: { ...metadata, name, namespace: observed.namespace } },
          signal,
        ),
      ),
    );
    return CONTINUE;
  },
};

/** Names of the claims that are missing for Pods that do not exist yet. */
function unclaimed({ observed, plan }: ReconcileContext): readonly string[] {
  const { name, statefulSet, claims } = observed;
  const known = new Set(claims.map((claim) => claim.name));
  const names: string[] = [];
  for (let ordinal = statefulSet?.replicas ?? 0; ordinal < plan.size.replicas; ordinal++) {
    names.push(claimNameOf(name, ordinal));
  }
  return names.filter((claim) => !known.has(claim));
}
