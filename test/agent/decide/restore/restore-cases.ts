/** An agent that must stop etcd for a restore, or whose volume is a copy. */

import type { AdoptionRecord } from '../../../../src/model/adoption-record.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import {
  aMemberView,
  aSelf,
  CLUSTER,
  dataVolume,
  formed,
  memberId,
  NAMES,
  NOW_MS,
  RESTORE,
  recorded,
  running,
  UID,
  unformed,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

const HELD = known(
  { record: formed(), resourceVersion: '7', hold: { generation: 1, by: 'uid', members: [] } },
  NOW_MS,
);
const REPLACED = recorded(
  { ...unformed(), generation: 2 },
  { ...RESTORE, generation: 2, replaces: { clusterId: CLUSTER, generation: 1, at: '2026-03-01T12:00:00Z' } },
);

function stoppable(fields: Partial<MemberView>): MemberView {
  return aMemberView({
    self: aSelf({ canStopEtcd: true }),
    volume: dataVolume(),
    etcd: running(),
    ...fields,
  });
}

/** Views in which etcd must keep running. */
export const NOT_TO_STOP: Readonly<Record<string, MemberView>> = {
  'its record is from an earlier cycle': stoppable({ record: HELD, intent: unknown('not read') }),
  'its Pod is deleted instead': stoppable({ record: HELD, self: aSelf() }),
  'no restore is running': stoppable({}),
};

function writtenIn(namespace: string, ordinals: readonly number[]): MemberView {
  const urls = ordinals.map(
    (ordinal) =>
      [memberId(ordinal), `http://${NAMES.cluster}-${ordinal}.peers.${namespace}.svc:2380`] as const,
  );
  return aMemberView({
    volume: Object.assign(dataVolume(), { peers: new Map(urls) }),
    voters: { kind: 'unasked' },
  });
}

function adopted(fields: Partial<AdoptionRecord>): MemberView {
  const adoption = { clusterId: CLUSTER, generation: 1, formerMembers: [], ...fields };
  return aMemberView({
    volume: dataVolume(),
    voters: { kind: 'silent', why: 'no member serves' },
    record: known({ record: formed(), resourceVersion: '7', adoption }, NOW_MS),
  });
}

export const RESTORE_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'does not start adopted data while the cluster is rebuilt from one Pod',
    view: adopted({ rebuildFrom: 'demo-0' }),
    expected: 'wait RebuildAwaited',
  },
  {
    behaviour: 'starts the data that has replaced the adopted cluster',
    view: adopted({ rebuildFrom: 'demo-0', clusterId: memberId(7) }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'does not start the adopted data of a former member',
    view: adopted({ formerMembers: [memberId(1)] }),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'does not start data that lists the peer URLs of the etcd chart under an operator',
    view: { ...writtenIn(NAMES.namespace, [0, 1, 2]), self: aSelf({ clusterUid: UID }) },
    expected: 'wait PeerUrlsForeign',
  },
  {
    behaviour: 'stops an etcd that runs on replaced data',
    view: stoppable({ record: REPLACED }),
    expected: 'stop-etcd StoppingForRestore',
  },
  {
    behaviour: 'stops an etcd whose data a recovery needs',
    view: stoppable({ record: HELD }),
    expected: 'stop-etcd StoppingForRestore',
  },
  {
    behaviour: 'does not start data that was copied from another namespace',
    view: writtenIn('original', [0, 1, 2]),
    expected: 'wait DataCopied',
  },
  {
    behaviour: 'starts a copy that has no peers',
    view: writtenIn('original', [1]),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts data that this Pod wrote',
    view: writtenIn(NAMES.namespace, [0, 1, 2]),
    expected: 'resume OwnData',
  },
];
