import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { VoterStatus } from '../../model/agent-observed-state.ts';
import { type EtcdId, votersOf } from '../../model/member.ts';
import type { VotersReport } from '../../model/member-list-query-result.ts';

/**
 * Returns the status of each responding voter. Skips voters whose peer port does not respond. With `flushes`, each
 * voter first finishes its compaction and updates its size in use.
 */
export async function statusesOfVoters(
  { maintenance }: { readonly maintenance: MaintenanceApi },
  voters: VotersReport,
  flushes: boolean,
  signal: AbortSignal,
): Promise<ReadonlyMap<EtcdId, VoterStatus>> {
  const statuses = new Map<EtcdId, VoterStatus>();
  if (voters.kind !== 'linearizable') {
    return statuses;
  }
  const answering = votersOf(voters.members).filter((voter) => voter.contact.kind === 'answers');
  await Promise.all(
    answering.map(async ({ id, clientUrls: [clientUrl] }) => {
      if (clientUrl === undefined) {
        return;
      }
      const flush = flushes ? await maintenance.flushCompaction(clientUrl, signal) : undefined;
      const answer = await maintenance.status(clientUrl, signal);
      if (answer.kind === 'answered') {
        statuses.set(id, {
          ...answer.value,
          ...(flush?.kind === 'unknown' ? { flushError: flush.why } : {}),
        });
      }
    }),
  );
  return statuses;
}
