/** Describes `status.quorumLoss` in sentences, for the operator's conditions and for the plugin. */
import { survivorSummaryText } from '../model/surviving-member.ts';
import type { QuorumLossStatus } from './types/cluster-status.ts';

export function describeQuorumLoss({
  cause,
  lostMembers = [],
  survivors = [],
}: QuorumLossStatus): readonly string[] {
  const lost = lostMembers.map(
    ({ name, message, node }) => `${name} (${message}${node === undefined ? '' : `, on ${node}`})`,
  );
  return [
    ...(lost.length === 0
      ? []
      : [`${cause === 'MembersUnreachable' ? 'Unavailable' : 'Lost'} members: ${lost.join(', ')}.`]),
    ...(survivors.length === 0
      ? []
      : [`Surviving members: ${survivors.map(survivorSummaryText).join(', ')}.`]),
  ];
}
