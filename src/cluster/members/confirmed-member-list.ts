/** The member list of a migrating cluster that a quorum has confirmed, with the health of each member. */

import type { AgentStatus } from '../../model/agent-status.ts';
import type { ConfirmedMember } from '../../model/migration/migration-facts.ts';
import { withoutSourceMark } from '../../model/migration/source-members.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';
import { serviceOf } from './find-unhealthy-members.ts';
import { isLearner, listedMemberOf } from './last-known-member-list.ts';
import { freshStatuses, reportsServing } from './member-health.ts';

/** Returns undefined if no agent has a confirmed list, or if two lists differ and so one of them is outdated. */
export function confirmedMembersOf(observed: ObservedCluster): readonly ConfirmedMember[] | undefined {
  const lists = freshStatuses(observed).flatMap((status) =>
    isConfirmed(observed, status) ? [status.members] : [],
  );
  const keys = lists.map((list) =>
    list
      .map((member) => `${member.id} ${isLearner(member)}`)
      .toSorted()
      .join(),
  );
  if (new Set(keys).size !== 1) {
    return undefined;
  }

  const { name: cluster, namespace } = observed.cluster.metadata;
  const ownHosts = `.${objectNamesOf(cluster).peerService}.${namespace}.svc.`;
  return lists[0]?.map((member) => {
    const { name, ordinal, peerURL, clientURL } = listedMemberOf(observed, member);
    const reports = lists.flat().filter(({ id }) => id === member.id);
    const probes = reports.flatMap(({ responds }) => responds ?? []);
    return {
      name: withoutSourceMark(name),
      peerUrl: peerURL,
      clientUrl: clientURL,
      ordinal: serviceOf(peerURL) === undefined || peerURL.includes(ownHosts) ? ordinal : undefined,
      isLearner: isLearner(member),
      isLeader: reports.some(({ role }) => role === 'Leader'),
      responds: probes.length === 0 ? undefined : probes.includes(true),
    };
  });
}

/** An agent of an earlier release does not say so, but makes these decisions only with a confirmed list. */
function isConfirmed(observed: ObservedCluster, status: AgentStatus): boolean {
  const { areMembersConfirmed, members, decision } = status;
  return (
    areMembersConfirmed ??
    (members.length > 0 &&
      (reportsServing(observed, status) || ['CutoverAwaited', 'MigrationAborted'].includes(decision.reason)))
  );
}
