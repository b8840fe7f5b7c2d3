import type { MemberView, Self } from '../../../model/member-view.ts';
import { ORDINAL_MAX, ordinalOfMember } from '../../../model/naming.ts';
import type { VotersReport } from '../../../model/voters-report.ts';

/** Where the wanted size is unknown: as many as most clusters have. */
const SIZE_GUESSED = 3;

/**
 * The ordinals that a member asks which has no voter beside it: everybody who is wanted, or was `last` listed. Where
 * none of those could confirm a list, the voters may all be on their way out, waiting for this member to take over:
 * then it may be anybody.
 */
export function ordinalsToAsk(
  { self, intent }: Pick<MemberView, 'self' | 'intent'>,
  last: VotersReport | undefined,
): readonly number[] {
  const wasInVain = last !== undefined && last.kind !== 'unasked' && last.kind !== 'linearizable';
  const wanted = intent.known ? intent.value.replicas : SIZE_GUESSED;
  const size = wasInVain ? ORDINAL_MAX + 1 : wanted;
  const ordinals = new Set(Array.from({ length: size }, (_, ordinal) => ordinal));
  for (const ordinal of listedOrdinals(last, self)) {
    ordinals.add(ordinal);
  }
  ordinals.delete(self.ordinal);
  return [...ordinals];
}

/** The ordinals that a member list names. */
export function listedOrdinals(voters: VotersReport | undefined, self: Self): readonly number[] {
  const members = voters !== undefined && 'members' in voters ? voters.members : [];
  return members.flatMap((member) => ordinalOfMember(self.names, member) ?? []);
}
