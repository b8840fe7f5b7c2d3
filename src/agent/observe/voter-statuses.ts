import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { type EtcdId, votersOf } from '../../model/member.ts';
import type { VotersReport } from '../../model/member-list-query-result.ts';

/** Returns the status of each responding voter. Skips voters whose peer port does not respond. */
export async function statusesOfVoters(
  deps: { readonly maintenance: MaintenanceApi },
  voters: VotersReport,
  signal: AbortSignal,
): Promise<ReadonlyMap<EtcdId, EtcdStatus>> {
  const statuses = new Map<EtcdId, EtcdStatus>();
  if (voters.kind !== 'linearizable') {
    return statuses;
  }
  const answering = votersOf(voters.members).filter((voter) => voter.contact.kind === 'answers');
  await Promise.all(
    answering.map(async (voter) => {
      const clientUrl = voter.clientUrls[0];
      const answer = clientUrl === undefined ? undefined : await deps.maintenance.status(clientUrl, signal);
      if (answer?.kind === 'answered') {
        statuses.set(voter.id, answer.value);
      }
    }),
  );
  return statuses;
}
