import {
  type AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../../support/observed-cluster-fixture.ts';
import { aRow, version } from '../../../../support/observed-objects-fixture.ts';
import { type Case, QUORUM_LOSS_CASES } from './quorum-loss-cases.ts';

const healthy = anObservedCluster(3);
const TLS = { client: 'tls', peer: 'tls' } as const;
const AUTH = { security: { tls: {}, auth: { enabled: true } } };
const held = healthy.served().withSpec({ size: 1, resources: { requests: { cpu: '1' } } });
const secure = healthy.set({ tls: TLS });

/** A cluster with TLS whose last AuthReady condition has this reason. */
function withAuthReason(reason: string): AnObservedCluster {
  const status = reason === 'AuthEnabled' ? 'True' : 'False';
  const lastTransitionTime = '2026-01-01T00:00:00Z';
  const condition = { type: 'AuthReady', status, reason, message: 'As it was.', lastTransitionTime } as const;
  return secure.withStatusFields({ conditions: [condition] });
}

export const TABLE: Readonly<Record<string, readonly Case[]>> = {
  Available: [
    ['all serve', healthy, 'True QuorumServes'],
    ['one of three serves, which requires a quorum read', healthy.starting(1, 2), 'True QuorumServes'],
    ['an agent is dead', anObservedCluster(1).withUnreachableAgents(0), 'True QuorumServes'],
    ['the spec is invalid, and all serve', healthy.withSpec({ size: 4 }), 'True QuorumServes'],
    ['no member serves', healthy.starting(0, 1, 2), 'False NoMemberServes'],
    ['a Pod is not ready yet', anObservedCluster(1).pod(0, { ready: false }), 'False NoMemberServes'],
    [
      'a member is in another cluster',
      anObservedCluster(1).withAgentStatus(0, { etcd: { clusterId: 'cf' } }),
      'False NoMemberServes',
    ],
    [
      'etcd waits at the gate before its probe has failed',
      anObservedCluster(1).gated(0, 'OwnData').pod(0, { ready: true }),
      'False NoMemberServes',
    ],
    [
      'the agent has just started',
      anObservedCluster(1).withAgentStatus(0, { etcd: { state: 'absent' } }),
      'True QuorumServes',
    ],
    ['the cluster is hibernated', anObservedCluster(0), 'False Hibernating'],
  ],
  Ready: [
    ['the cluster matches the spec', healthy, 'True AsWanted'],
    ['the member list is not known', healthy.unwritten().listing(), 'True AsWanted'],
    ['an agent is dead', healthy.withUnreachableAgents(2), 'True AsWanted'],
    ['a member is down', healthy.starting(2), 'False NotAsWanted'],
    [
      'the member list has an extra member',
      healthy.listing(aRow(0), aRow(1), aRow(2), aRow(3)),
      'False NotAsWanted',
    ],
    ['the member list lacks a member', healthy.listing(aRow(0), aRow(1)), 'False NotAsWanted'],
    [
      'a listed member is a learner',
      healthy.listing(aRow(0), aRow(1), aRow(2, 'Learner')),
      'False NotAsWanted',
    ],
    ['a Pod is left over', healthy.pod(3, { deleting: true }), 'False NotAsWanted'],
    ['Pods are outdated', healthy.set({ updateRevision: 'r2' }), 'False RollingOut'],
    ['the spec requests another version', healthy.withSpec({ version: '3.7.3' }), 'False RollingOut'],
    ['Kubernetes has not processed a change', healthy.set({ updateRevision: null }), 'False RollingOut'],
    [
      'etcd rejects writes',
      healthy.withAgentStatus(1, { etcd: { errors: ['memberID:161 alarm:NOSPACE '] } }),
      'False WritesRefused',
    ],
    ['the spec is invalid', healthy.withSpec({ size: 2 }), 'False SpecInvalid'],
    ['the cluster is hibernated', anObservedCluster(0), 'True AsWanted'],
    ['Pods are still terminating for hibernation', healthy.withSpec({ size: 0 }), 'False NotAsWanted'],
    ['the version change is not supported', healthy.withSpec({ version: '3.5.35' }), 'True AsWanted'],
  ],
  Progressing: [
    ['no change is in progress', healthy, 'False Settled'],
    ['the cluster is being created', aNewCluster(), 'True Creating'],
    ['the cluster is scaling up', healthy.withSpec({ size: 5 }), 'True Scaling'],
    ['Pods are leaving', healthy.pod(3, { deleting: true }), 'True Scaling'],
    ['a scale-down is on hold', healthy.gated(0, 'OwnData').withSpec({ size: 1 }), 'False ScaleInUnsafe'],
    [
      'the cluster resumes at a smaller size',
      anObservedCluster(3).written().withoutPods().set({ replicas: 0 }).withSpec({ size: 1 }),
      'True ResumingMembers',
    ],
    [
      'a size change waits for a version change',
      healthy.pod(0, { version: version('3.7.3') }).withSpec({ size: 1 }),
      'True UpgradeUnderWay',
    ],
    [
      'a version change waits for a size change',
      healthy.withSpec({ size: 5, version: '3.7.3' }),
      'True Scaling',
    ],
    [
      'a version change waits for departing members',
      healthy.withSpec({ version: '3.7.3' }).pod(3, { deleting: true }),
      'True Scaling',
    ],
    [
      'a version change waits for a member',
      healthy.withSpec({ version: '3.7.3' }).starting(1),
      'False MembersUnhealthy',
    ],
    ['a template is rolled out', healthy.set({ updateRevision: 'r2' }), 'True RollingOut'],
    ['a member starts', healthy.starting(1), 'True MembersBusy'],
    ['a Pod is missing', healthy.withoutPod(1), 'True MembersBusy'],
    ['a Pod cannot be run', healthy.stuck(1, 'Unschedulable'), 'False MembersStuck'],
    ['a member requires manual intervention', healthy.gated(1, 'VolumeFull'), 'False MembersStuck'],
    [
      'only one of two unavailable members is stuck',
      healthy.gated(1, 'VolumeFull').starting(2),
      'True MembersBusy',
    ],
    ['the cluster is paused', healthy.withSpec({ pause: true }), 'False Paused'],
    [
      'the cluster is being deleted',
      healthy.withMetadata({ deletionTimestamp: '2026-01-01T00:00:00Z' }),
      'True Deleting',
    ],
    ['the spec is invalid', healthy.withSpec({ size: 2 }), 'False SpecInvalid'],
    ['the cluster is hibernated', anObservedCluster(0), 'False Settled'],
  ],
  Degraded: [
    ['a scale-down is on hold, and a voter is down', held.gated(2, 'OwnData'), 'True VotersUnhealthy'],
    ['a scale-down is on hold, and a voter has no Pod', held.withoutPod(2), 'True VotersUnhealthy'],
    [
      'a scale-down is on hold, and a node is lost',
      held.pod(2, { deleting: true, isNodeLost: true }),
      'True VotersUnhealthy',
    ],
    ['all serve', healthy, 'False AllVotersServe'],
    ['the cluster was never formed', aNewCluster(), 'False NotRunning'],
    ['the cluster is hibernated', anObservedCluster(0).listing(aRow(0)), 'False NotRunning'],
    ['a voter is down', healthy.starting(1), 'True VotersUnhealthy'],
    ['a voter has no Pod', healthy.withoutPod(1), 'True VotersUnhealthy'],
    ['a voter is being restarted', healthy.pod(1, { deleting: true }), 'True VotersUnhealthy'],
    [
      'voters are leaving in a scale-down',
      anObservedCluster(5).withSpec({ size: 3 }).pod(4, { deleting: true }),
      'False AllVotersServe',
    ],
    [
      'a learner is down',
      healthy.starting(2).listing(aRow(0), aRow(1), aRow(2, 'Learner')),
      'False AllVotersServe',
    ],
    [
      'the agent reports a serving member before its probe does',
      healthy.pod(1, { ready: false }),
      'False AllVotersServe',
    ],
    [
      'the leader cannot reach a member',
      healthy.withAgentStatus(0, { decision: { reason: 'MemberUnhealthy' } }),
      'True MemberUnhealthy',
    ],
    [
      'space is exhausted',
      healthy.withAgentStatus(0, { decision: { reason: 'SpaceExhausted' } }),
      'True SpaceExhausted',
    ],
    [
      'data is inconsistent, which takes precedence',
      healthy.withAgentStatus(0, { decision: { reason: 'DataCorrupt' } }).starting(1),
      'True DataCorrupt',
    ],
    ['the record is missing', healthy.withRecord({ kind: 'absent' }), 'True FormationUnknown'],
    ['an agent is dead', healthy.withUnreachableAgents(1), 'True AgentsSilent'],
    ['an agent has not reported for a long time', healthy.later(60_000), 'True AgentsSilent'],
    ['no agent reports the member list', healthy.listing(), 'Unknown MembersUnknown'],
  ],
  ...QUORUM_LOSS_CASES,
  UpgradeBlocked: [
    ['the version is unchanged', healthy, 'False StepSupported'],
    ['the version change is not supported', healthy.withSpec({ version: '3.5.35' }), 'True StepNotSupported'],
    ['the version change is waiting', healthy.withSpec({ version: '3.7.3', size: 5 }), 'False StepSupported'],
    ['the version has serious bugs', aNewCluster().withSpec({ version: '3.5.9' }), 'False KnownBugs'],
  ],
  TLSReady: [
    ['the spec does not request TLS', healthy, 'False PlainText'],
    ['the spec disables TLS', healthy.withSpec({ security: { tls: { enabled: false } } }), 'False PlainText'],
    [
      'the spec requests TLS',
      healthy.withSpec({ security: { tls: { autoTLS: true } } }),
      'False TLSUnderWay',
    ],
    [
      'TLS is in use',
      healthy.withSpec({ security: { tls: {} } }).withTls({ client: 'tls', peer: 'tls' }),
      'True Encrypted',
    ],
    ['TLS is being disabled', healthy.set({ tls: { client: 'tls', peer: 'tls' } }), 'False TLSUnderWay'],
    [
      'the spec requests TLS while the cluster is paused',
      healthy.withSpec({ pause: true, ...AUTH }),
      'False TLSUnderWay',
    ],
    ['a new cluster requests TLS', aNewCluster().withSpec({ security: { tls: {} } }), 'False TLSUnderWay'],
  ],
  AuthReady: [
    ['the spec does not request authentication', healthy, 'False AuthDisabled'],
    ['a new cluster requests authentication', aNewCluster().withSpec(AUTH), 'False AuthUnderWay'],
    [
      'the spec requests authentication, and no member was queried yet',
      secure.withSpec(AUTH),
      'False AuthUnderWay',
    ],
    [
      'authentication was enabled, and no member can be queried',
      withAuthReason('AuthEnabled').withSpec(AUTH),
      'True AuthEnabled',
    ],
    [
      'a Secret was missing, and no member can be queried',
      withAuthReason('SecretMissing').withSpec(AUTH),
      'False SecretMissing',
    ],
    ['the last condition has an unknown reason', withAuthReason('Odd').withSpec(AUTH), 'False AuthUnderWay'],
    [
      'authentication is being disabled, and no member can be queried',
      withAuthReason('AuthEnabled'),
      'False AuthUnderWay',
    ],
    ['authentication is disabled', withAuthReason('AuthDisabled'), 'False AuthDisabled'],
    ['the status was lost', secure, 'False AuthUnderWay'],
    ['the status of a cluster without TLS was lost', healthy.unwritten(), 'False AuthDisabled'],
    [
      'the status was lost before the cluster was formed',
      aNewCluster().set({ tls: TLS }),
      'False AuthDisabled',
    ],
  ],
};
