/** The member list in the agent's status, from which the operator decides a migration. */
import type { MemberView } from '../../model/agent-observed-state.ts';
import type { AgentStatus, AgentStatusMember } from '../../model/agent-status.ts';
import { type EtcdId, isStarted, type Member } from '../../model/member.ts';
import { mayBeMigrating, migrationOf } from '../decide/migration/join-source.ts';

export function membersOf(view: MemberView): AgentStatusMember[] | undefined {
  const { voters } = view;
  if (!('members' in voters)) {
    return undefined;
  }
  const leaderId = voters.kind === 'linearizable' ? voters.leader?.id : undefined;
  return voters.members.map((member) => ({
    id: member.id,
    name: member.name,
    peerUrl: member.peerUrls[0] ?? '',
    clientUrl: member.clientUrls[0] ?? '',
    role: roleOf(member, leaderId),
    ...(isConfirmed(view) ? { responds: member.contact.kind === 'answers' } : {}),
  }));
}

function roleOf(member: Member, leaderId: EtcdId | undefined): AgentStatusMember['role'] {
  if (!isStarted(member)) {
    return 'Unstarted';
  }
  if (member.isLearner) {
    return 'Learner';
  }
  return member.id === leaderId ? 'Leader' : 'Voter';
}

export function migrationFactsOf(view: MemberView): Pick<AgentStatus, 'source' | 'areMembersConfirmed'> {
  return {
    ...(view.source && { source: { endpoints: migrationOf(view)?.endpoints ?? [], report: view.source } }),
    ...((view.self.isMigrating || mayBeMigrating(view)) && { areMembersConfirmed: isConfirmed(view) }),
  };
}

/** Without the record, the agent cannot mark the members of the source. */
function isConfirmed(view: MemberView): boolean {
  return view.voters.kind === 'linearizable' && migrationOf(view) !== undefined;
}
