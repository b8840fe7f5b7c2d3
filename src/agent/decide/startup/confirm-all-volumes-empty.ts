/**
 * Prevents a new cluster from replacing data that a volume may hold. A late Pod or an unresponsive agent proves
 * nothing. Each desired member must report that its volume is empty, unless the user allows the cluster to form without
 * that member.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView, Self } from '../../../model/agent-observed-state.ts';
import { FORM_WITHOUT_KEY, type UnformedRecord } from '../../../model/cluster-formation-record.ts';
import { memberNameOf } from '../../../model/member-names-and-urls.ts';
import type { Sibling } from '../../../model/peer-pod-state.ts';
import { wait } from '../wait-decisions.ts';
import { versionedRecordOf } from './volume-data-ownership.ts';

/** Returns a wait for the members that have not reported an empty volume, or undefined if there are none. */
export function waitForVolumes(view: MemberView, record: UnformedRecord): Decision | undefined {
  // Discarding the data on the volumes also covers members that do not respond.
  const unconfirmed = record.discarding === true ? [] : unconfirmedMembers(view);
  const volumes = unconfirmed.length === 1 ? 'its volume is' : 'their volumes are';
  return unconfirmed.length === 0
    ? undefined
    : wait(
        'forming',
        'VolumeUnheard',
        `Waiting for ${unconfirmed.join(', ')} to confirm that ${volumes} empty before creating the cluster. A volume could hold data of an earlier cluster. If this wait continues, find out why those Pods are not running. If you do not need any data that their volumes may hold, run \`${commandFor(view.self, unconfirmed)}\`.`,
      );
}

/** Returns whether the user allows the cluster to form without a report from the member with this ordinal. */
export function isLeftOut(view: MemberView, ordinal: number): boolean {
  const { formWithout = [] } = versionedRecordOf(view) ?? {};
  return formWithout.includes(memberNameOf(view.self.names, ordinal));
}

function unconfirmedMembers(view: MemberView): readonly string[] {
  const desiredSize = view.intent.known ? view.intent.value.replicas : 0;
  return Array.from({ length: desiredSize }, (_, ordinal) => ordinal)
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
