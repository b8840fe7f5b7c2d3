import type { MemberView } from '../../../model/member-view.ts';
import { type BudgetedSpace, quotaFitting } from '../../../model/space-budget.ts';
import { markerOf } from '../startup/ownership.ts';

/**
 * The volume that etcd is about to be started on, and the database it will hold: its own, or the one that it
 * receives from the voters when it joins. Undefined where the file system does not say how large it is.
 */
export function budgetedSpace(view: MemberView): BudgetedSpace | undefined {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  if (space === undefined || space.databaseBytes > 0) {
    return space && { ...space, quotaBytes: markerOf(view)?.quotaBytes };
  }
  const databases = [...view.voterStatuses.values()].map(({ dbSizeBytes }) => dbSizeBytes);
  return { ...space, databaseBytes: Math.max(0, ...databases), quotaBytes: quotaOfOthers(view) };
}

/** The largest quota among the others; undefined where nobody answers, or one has what is wanted. */
function quotaOfOthers({ siblings }: MemberView): number | undefined {
  const quotas = siblings.flatMap(({ agent }) =>
    agent.kind === 'answers' && agent.hasData ? [agent.room?.quotaBytes ?? Number.POSITIVE_INFINITY] : [],
  );
  return quotas.length === 0 ? undefined : Math.max(...quotas);
}

/** Whether the volume cannot hold the quota that is wanted, so that it matters how large the database is by now. */
export function isQuotaTooLarge({ volume, self }: MemberView): boolean {
  const space = volume.kind === 'readable' ? volume.space : undefined;
  return space !== undefined && quotaFitting(space.sizeBytes) < self.quotaBytes;
}
