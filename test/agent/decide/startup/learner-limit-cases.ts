import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { ContactedMember } from '../../../../src/model/member-list-query-result.ts';
import {
  aMember,
  anAnsweringAgent,
  anUnstartedLearner,
  aQuorum,
  aSibling,
  formed,
  recorded,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aNewcomer } from './register-as-learner-cases.ts';

/** Returns a cluster that already has one learner, and a voter with the fields in `member`. */
function withLearner(member: Partial<ContactedMember>, agentVersion: string | undefined): MemberView {
  const agent =
    agentVersion === undefined ? undefined : { agent: anAnsweringAgent({ etcdVersion: agentVersion }) };
  return aNewcomer({
    voters: aQuorum([aMember(0, member), anUnstartedLearner(2)]),
    siblings: [aSibling(0, agent), aSibling(2, { agent: anAnsweringAgent() })],
  });
}

export const LEARNER_LIMIT_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'waits for the one learner slot of a 3.5 or adopted cluster',
    view: aNewcomer({
      record: recorded(formed({ maxLearners: 1 })),
      voters: aQuorum([aMember(0), anUnstartedLearner(2)]),
    }),
    expected: 'wait LearnerSlotTaken',
  },
  {
    behaviour: 'registers as a second learner if every listed member is known to run 3.6',
    view: withLearner({}, undefined),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'uses the version that the agent reports for a member whose etcd is down',
    view: withLearner({ contact: { kind: 'refuses' } }, '3.7.3'),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not register as a second learner if a voter runs 3.5',
    view: withLearner({ contact: { kind: 'answers', etcdVersion: '3.5.35' } }, '3.6.16'),
    expected: 'wait LearnerLimitUnproven',
  },
  {
    behaviour: 'does not register as a second learner if a voter’s agent reports 3.5',
    view: withLearner({ contact: { kind: 'silent' } }, '3.5.35'),
    expected: 'wait LearnerLimitUnproven',
  },
  {
    behaviour: 'does not register as a second learner if a voter’s version cannot be parsed',
    view: withLearner({ contact: { kind: 'answers', etcdVersion: 'main' } }, '3.6.16'),
    expected: 'wait LearnerLimitUnproven',
  },
  {
    behaviour: 'does not register as a second learner if neither a member nor its agent responds',
    view: withLearner({ contact: { kind: 'refuses' } }, undefined),
    expected: 'wait LearnerLimitUnproven',
  },
  {
    behaviour: 'does not register as a second learner if an unresponsive member has no ordinal',
    view: withLearner({ contact: { kind: 'refuses' }, peerUrls: ['http://elsewhere:2380'] }, '3.6.16'),
    expected: 'wait LearnerLimitUnproven',
  },
];
