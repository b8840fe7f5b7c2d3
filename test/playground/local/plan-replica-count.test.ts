import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import { memberNameOf, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import {
  initialReplicas,
  planSize,
  type SizeFacts,
} from '../../../src/playground/local/plan-replica-count.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import { NAMES } from '../../support/member-view-fixture.ts';

type Role = AgentStatus['members'][number]['role'];

/** Returns facts for Pods whose agents list `roles`, by ordinal. The members in `unhealthy` are not serving. */
function facts(
  roles: readonly Role[],
  fields: { readonly unhealthy?: readonly number[] } & Partial<SizeFacts> = {},
): SizeFacts {
  const { unhealthy = [], ...others } = fields;
  const members = roles.map((role, ordinal) => ({
    id: `a${ordinal}`,
    name: memberNameOf(NAMES, ordinal),
    peerUrl: peerUrlOf(NAMES, ordinal),
    clientUrl: '',
    role,
  }));
  const replicas = others.replicas ?? roles.length;
  const pods = Array.from({ length: replicas }, (_, ordinal) => ordinal);
  const statuses = new Map(
    pods.map((ordinal) => {
      const stage = unhealthy.includes(ordinal) ? 'gated' : 'serving';
      return [ordinal, { ...anAgentStatus({ ordinal, stage }), members }];
    }),
  );
  return {
    names: NAMES,
    desired: 1,
    replicas,
    pods,
    statuses,
    sizeOnVolumes: 0,
    isUnformed: false,
    ...others,
  };
}

const THREE: readonly Role[] = ['Leader', 'Voter', 'Voter'];

describe('the size of a local cluster', () => {
  it('grows, and goes to 0, in one step', () => {
    assert.deepEqual(planSize(facts(THREE, { desired: 5 })), { replicas: 5 });
    assert.deepEqual(planSize(facts(THREE, { desired: 0 })), { replicas: 0 });
  });

  it('shrinks in steps that keep a quorum of the listed voters', () => {
    assert.equal(planSize(facts(THREE)).replicas, 2);
    assert.equal(planSize(facts([...THREE, 'Voter', 'Voter'])).replicas, 3);
    assert.deepEqual(planSize(facts(['Leader', 'Voter'])), { replicas: 1 });
  });

  it('continues to shrink only when the removed members are no longer listed', () => {
    const { replicas, held } = planSize(facts(THREE, { replicas: 2 }));
    assert.equal(replicas, 2);
    assert.match(held ?? '', /waiting for \S+-2 to leave/);
  });

  it('does not shrink while a remaining member is not a healthy voter', () => {
    const { replicas, held } = planSize(facts(['Leader', 'Voter'], { unhealthy: [0] }));
    assert.equal(replicas, 2);
    assert.match(held ?? '', /remaining members .*healthy.*-0\b/);
  });

  it('shrinks in one step if an intermediate size would include an unhealthy member', () => {
    assert.deepEqual(planSize(facts(THREE, { unhealthy: [1] })), { replicas: 1 });
    assert.equal(planSize(facts(THREE, { unhealthy: [1, 2] })).replicas, 3);
  });

  it('ignores learners, which can leave at any time', () => {
    assert.deepEqual(planSize(facts(['Leader', 'Learner', 'Learner'])), { replicas: 1 });
  });

  it('shrinks in one step while the cluster is unformed', () => {
    assert.deepEqual(planSize(facts([], { replicas: 3, unhealthy: [0, 1, 2], isUnformed: true })), {
      replicas: 1,
    });
  });

  it('starts with all existing members before it shrinks', () => {
    assert.deepEqual([initialReplicas(1, 3), initialReplicas(5, 3), initialReplicas(0, 3)], [3, 5, 0]);
    assert.equal(planSize(facts([], { replicas: 0, desired: 1, sizeOnVolumes: 3 })).replicas, 3);
  });
});
