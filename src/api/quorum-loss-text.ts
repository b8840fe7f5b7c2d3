/** Describes `status.quorumLoss` in sentences, for the operator's conditions and for the plugin. */
import type { QuorumLossStatus, SurvivingMember } from './cluster-status.ts';

export function lossSentences({ lostMembers = [], survivors = [] }: QuorumLossStatus): readonly string[] {
  const lost = lostMembers.map(
    ({ name, message, node }) => `${name} (${message}${node === undefined ? '' : `, on ${node}`})`,
  );
  return [
    ...(lost.length === 0 ? [] : [`Gone: ${lost.join(', ')}.`]),
    ...(survivors.length === 0 ? [] : [`Left: ${survivors.map(survivorText).join(', ')}.`]),
  ];
}

function survivorText({ name, raftTerm, raftIndex, rolledBackFrom, error }: SurvivingMember): string {
  if (raftIndex === undefined) {
    return error === undefined ? name : `${name} (its log cannot be read: ${error})`;
  }
  const back = rolledBackFrom === undefined ? '' : `, rolled back from entry ${rolledBackFrom}`;
  return `${name} (term ${raftTerm}, entry ${raftIndex}${back})`;
}
