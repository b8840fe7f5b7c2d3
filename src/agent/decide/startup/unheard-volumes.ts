/**
 * Nobody seeds over data that a volume may hold. A Pod that is late and an agent that is silent prove nothing: each
 * wanted member says itself that its volume is empty, or a human lets the cluster be formed without it.
 */
import type { Decision } from '../../../model/decision.ts';
import { FORM_WITHOUT_KEY, type UnformedRecord } from '../../../model/formation-record.ts';
import type { MemberView, Self } from '../../../model/member-view.ts';
import { memberNameOf } from '../../../model/naming.ts';
import type { Sibling } from '../../../model/sibling.ts';
import { wait } from '../because.ts';
import { versionedRecordOf } from './ownership.ts';

/** The wait for members that have not said that their volumes are empty; undefined once nobody is waited for. */
export function waitForVolumes(view: MemberView, record: UnformedRecord): Decision | undefined {
  // Who discards what lies on the volumes has decided about those that are silent, too.
  const unheard = record.discarding === true ? [] : unheardMembers(view);
  const [have, volumes] = unheard.length === 1 ? ['has', 'its volume is'] : ['have', 'their volumes are'];
  return unheard.length === 0
    ? undefined
    : wait(
        'forming',
        'VolumeUnheard',
        `${unheard.join(', ')} ${have} not said that ${volumes} empty, and data of an earlier cluster may be there; not forming a new one over it. Get the Pods to run; or, if nothing is needed that they may hold, run \`${commandFor(view.self, unheard)}\`.`,
      );
}

/** Whether a human lets the cluster be formed without asking the member of `ordinal`. */
export function isLeftOut(view: MemberView, ordinal: number): boolean {
  const { formWithout = [] } = versionedRecordOf(view) ?? {};
  return formWithout.includes(memberNameOf(view.self.names, ordinal));
}

function unheardMembers(view: MemberView): readonly string[] {
  const wanted = view.intent.known ? view.intent.value.replicas : 0;
  return Array.from({ length: wanted }, (_, ordinal) => ordinal)
    .filter((ordinal) => ordinal !== view.self.ordinal && !isLeftOut(view, ordinal))
    .filter((ordinal) => !view.siblings.some((sibling) => sibling.ordinal === ordinal && isEmpty(sibling)))
    .map((ordinal) => memberNameOf(view.self.names, ordinal));
}

function isEmpty({ agent }: Sibling): boolean {
  return agent.kind === 'answers' && agent.isEmpty;
}

function commandFor({ names, formCommand }: Self, members: readonly string[]): string {
  const patch = JSON.stringify({ data: { [FORM_WITHOUT_KEY]: members.join(' ') } });
  return formCommand === undefined
    ? `kubectl --namespace ${names.namespace} patch configmap ${names.cluster}-formation --type=merge --patch '${patch}'`
    : `${formCommand} ${members.join(' ')}`;
}
