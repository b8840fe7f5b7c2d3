import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../src/agent/decide/decide.ts';
import { type ObservationPlan, planNextQueries } from '../../../src/agent/decide/plan-next-queries.ts';
import { updateHistory } from '../../../src/agent/decide/update-decision-history.ts';
import { type Decision, type DecisionKind, STAGES } from '../../../src/model/agent-decision.ts';
import { REASONS } from '../../../src/model/agent-decision-reasons.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import { ordinalOfPeerUrl, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import fc from '../../support/fast-check.ts';
import { anyView } from './view-arbitrary.ts';

const MEMBERSHIP: ReadonlySet<DecisionKind> = new Set<DecisionKind>([
  'join-as-learner',
  'promote-self',
  'remove-lost-identity',
  'remove-orphan',
  'correct-peer-url',
]);
const AT_THE_GATE_ONLY: ReadonlySet<DecisionKind> = new Set<DecisionKind>([
  'set-data-aside',
  'take-in-data',
  'resume',
  'seed',
  'start-joined',
  'claim-seed',
  'block-formation',
  'join-as-learner',
  'remove-lost-identity',
]);

/** Checks `rule` against 1,500 generated views, most of which never occur in a real cluster. */
function always(rule: (view: MemberView, decision: Decision) => void): void {
  fc.assert(
    fc.property(anyView, (each) => rule(each, decide(each))),
    { numRuns: 1_500 },
  );
}

describe('whatever an agent sees, it', () => {
  it('uses a known reason and stage, and gives a full sentence as the message', () => {
    always((each, decision) => {
      assert.ok(REASONS.includes(decision.reason));
      assert.ok(STAGES.includes(decision.stage));
      assert.match(decision.message, /\.$/);
      assert.equal(updateHistory(each, decision).stage, decision.stage);
    });
  });

  it('never starts etcd 3.7 on a WAL that would crash it', () => {
    always((each, decision) => {
      if (decision.kind === 'resume' && each.log.kind === 'read' && each.log.lastV2Index !== null) {
        assert.ok(each.self.etcdVersion.minor < 7);
      }
    });
  });

  it('makes the same decision for the same view', () => {
    always((each, decision) =>
      assert.deepEqual(structuredClone(decide(structuredClone(each))), structuredClone(decision)),
    );
  });

  it('changes no membership without a quorum that has a leader', () => {
    always(({ voters: observed }, decision) => {
      if (MEMBERSHIP.has(decision.kind)) {
        assert.ok(observed.kind === 'linearizable' && observed.leader !== null);
      }
    });
  });

  it('changes data or starts etcd only while etcd waits at the gate', () => {
    always((each, decision) => {
      if (AT_THE_GATE_ONLY.has(decision.kind)) {
        assert.equal(each.etcd.kind, 'at-gate');
      }
    });
  });

  it('never starts etcd on data of another cluster than the recorded one', () => {
    always((each, decision) => {
      const data = each.volume.kind === 'readable' ? each.volume.wal : undefined;
      const observed =
        each.record.known && each.record.value !== 'absent' ? each.record.value.record : undefined;
      if (decision.kind === 'resume') {
        assert.ok(data?.kind === 'present' && data.memberId === decision.memberId);
        assert.ok(observed?.phase !== 'Formed' || observed.clusterId === data.clusterId);
      }
    });
  });

  it('never starts an empty volume as a member that may have voted', () => {
    always((each, decision) => {
      if (decision.kind === 'start-joined') {
        const found = each.volume.kind === 'readable' ? each.volume.marker : undefined;
        assert.ok(found?.kind === 'present' && !found.marker.released);
        const me = each.voters.kind === 'linearizable' ? each.voters.members : [];
        assert.ok(
          me.some((member) => member.id === decision.memberId && member.isLearner && member.name === ''),
        );
      }
    });
  });

  it('starts a new cluster only under a record that names this volume as the seed’s', () => {
    always((each, decision) => {
      if (decision.kind === 'seed') {
        const observed =
          each.record.known && each.record.value !== 'absent' ? each.record.value.record : undefined;
        assert.ok(observed?.phase === 'Forming' && observed.seed.ordinal === each.self.ordinal);
      }
    });
  });

  it('starts nothing that does not lie in data/', () => {
    always((each, decision) => {
      if (decision.kind === 'resume') {
        assert.ok(each.volume.kind === 'readable' && each.volume.wal.kind === 'present');
        assert.equal(each.volume.wal.place, undefined);
      }
    });
  });

  it('corrects only its own peer URL, as a voter whose DNS name resolves to it', () => {
    always((each, decision) => {
      if (decision.kind === 'correct-peer-url') {
        const list = each.voters.kind === 'linearizable' ? each.voters.members : [];
        const listed = list.find((member) => member.id === decision.memberId);
        const own = each.etcd.kind === 'running' ? each.etcd.status : Object(each.volume).wal;
        assert.ok(['running', 'starting'].includes(each.etcd.kind) && own.memberId === decision.memberId);
        assert.ok(listed !== undefined && !listed.isLearner && !own.isLearner);
        assert.equal(decision.peerUrl, peerUrlOf(each.self.names, each.self.ordinal));
        assert.notDeepEqual(listed.peerUrls, [decision.peerUrl]);
        assert.equal(each.ownName, 'published');
      }
    });
  });

  it('never removes a member whose URL does not belong to this cluster', () => {
    always((each, decision) => {
      if (decision.kind === 'remove-orphan' || decision.kind === 'remove-lost-identity') {
        const list = each.voters.kind === 'linearizable' ? each.voters.members : [];
        const [url = ''] = list.find((member) => member.id === decision.memberId)?.peerUrls ?? [];
        assert.notEqual(ordinalOfPeerUrl(each.self.names, url), undefined);
      }
    });
  });

  it('quarantines nothing before the cluster is formed, unless the user has discarded the data', () => {
    always((each, decision) => {
      const observed =
        each.record.known && each.record.value !== 'absent' ? each.record.value.record : undefined;
      if (decision.kind === 'set-data-aside' && each.voters.kind !== 'linearizable') {
        assert.ok(observed?.phase !== 'Blocked');
        assert.ok(observed?.phase !== 'Unformed' || observed.discarding === true);
      }
    });
  });

  it('never removes itself', () => {
    always((each, decision) => {
      if (decision.kind === 'remove-orphan') {
        assert.ok(each.etcd.kind === 'running' && each.etcd.status.memberId !== decision.memberId);
      }
    });
  });

  it('joins only if all required facts were queried', () => {
    always((each, decision) => {
      const wants: ObservationPlan = planNextQueries(each, false);
      if (decision.kind === 'join-as-learner' || decision.kind === 'start-joined') {
        assert.ok(wants.api && wants.contacts && wants.siblings && wants.ownName);
      }
    });
  });
});
