import { blocked, forming } from '../../../support/member-view-fixture.ts';
import {
  type AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow, version } from '../../../support/observed-objects-fixture.ts';

type Case = readonly [situation: string, observed: AnObservedCluster, phase: string, message: RegExp];

const AUTH = { security: { auth: { enabled: true } } };
const TLS = { client: 'tls', peer: 'tls' } as const;
export const healthy = anObservedCluster(3);
const grown = anObservedCluster(5).withStatusFields({ size: 3 });

/** A cluster that has lost two volumes, while the third member waits for the other two. */
export const twoVolumesLost = healthy
  .gated(1, 'QuorumLost', { hasData: false, members: [] })
  .gated(2, 'QuorumLost', { hasData: false, members: [] })
  .pod(0, { ready: false })
  .withAgentStatus(0, {
    etcd: { leaderId: null },
    decision: { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' },
  });

export const CASES: readonly Case[] = [
  ['only a spec', aNewCluster(), 'Creating', /^No agent has responded/],
  ['newly created Pods', aNewCluster().set({ replicas: 3 }).starting(0, 1, 2), 'Creating', /^No agent/],
  [
    'an image that does not exist',
    aNewCluster().set({ replicas: 3 }).starting(0, 1).stuck(2, 'ImagePullBackOff'),
    'Creating',
    /^demo-2: ImagePullBackOff: It cannot run\. .*spec\.image/,
  ],
  [
    'a seed that is forming the cluster',
    healthy.unwritten().recorded(forming({ ordinal: 0 })),
    'Creating',
    /./,
  ],
  [
    'a seed that has formed the cluster, and no other member yet',
    healthy.unwritten().starting(1, 2).listing(aRow(0)),
    'Creating',
    /first response .* demo-1, demo-2\.$/,
  ],
  ['all members serving for the first time', healthy.unwritten(), 'Running', /^$/],
  ['all members healthy', healthy, 'Running', /^$/],
  [
    'an unresponsive agent of a serving member',
    healthy.withUnreachableAgents(1),
    'Running',
    /agent of demo-1 is not responding/,
  ],
  [
    'unresponsive agents of serving members',
    healthy.withUnreachableAgents(1, 2),
    'Running',
    /agents of demo-1, demo-2 are not responding/,
  ],
  // Scaling
  ['a larger size', healthy.withSpec({ size: 5 }), 'Scaling', /3 current, 5 desired/],
  [
    'joining members',
    grown.starting(3, 4).listing(aRow(0), aRow(1), aRow(2)),
    'Scaling',
    /first response .* demo-3, demo-4\.$/,
  ],
  [
    'joining members in a later reconcile',
    grown
      .starting(3, 4)
      .listing(aRow(0), aRow(1), aRow(2))
      .written()
      .learner(3)
      .listing(aRow(0), aRow(1), aRow(2), aRow(3, 'Learner')),
    'Scaling',
    /^demo-3: CatchingUp: It is behind\.$/,
  ],
  [
    'departing members',
    anObservedCluster(5).withSpec({ size: 3 }).set({ replicas: 3 }).pod(3, { deleting: true }).withoutPod(4),
    'Scaling',
    /^demo-3: Serving/,
  ],
  [
    'a member that is still listed after a scale-down removed its Pod',
    anObservedCluster(3).listing(aRow(0), aRow(1), aRow(2), aRow(3)),
    'Scaling',
    /^Waiting for demo-3 \(in the member list/,
  ],
  [
    'a scale-down that is on hold',
    anObservedCluster(5).withUnreachableAgents(1).withSpec({ size: 3 }),
    'Scaling',
    /./,
  ],
  [
    'a voter lost while others are joining',
    grown.starting(3, 4).listing(aRow(0), aRow(1), aRow(2)).written().withoutPod(1),
    'Recovering',
    /^1 of 3 .*: demo-1 \(Pod does not exist\)\.$/,
  ],
  // Hibernation
  [
    'size 0 and terminating Pods',
    healthy.withSpec({ size: 0 }).set({ replicas: 0 }).pod(0, { deleting: true }),
    'Scaling',
    /./,
  ],
  ['size 0 before it is applied', healthy.withSpec({ size: 0 }), 'Scaling', /./],
  ['size 0', hibernated(), 'Stopped', /hibernated.*data is retained/],
  ['size 0 from the beginning', aNewCluster(0), 'Stopped', /hibernated/],
  ['a resume from hibernation', hibernated().withSpec({ size: 3 }), 'Scaling', /./],
  [
    'resuming members',
    hibernated().withSpec({ size: 3 }).set({ replicas: 3 }).starting(0, 1, 2),
    'Scaling',
    /./,
  ],
  [
    'resuming members in a later reconcile',
    hibernated()
      .withSpec({ size: 3 })
      .set({ replicas: 3 })
      .starting(0, 1, 2)
      .written()
      .pod(0, { ready: true }),
    'Scaling',
    /./,
  ],
  // Upgrades
  ['a version to roll out', healthy.withSpec({ version: '3.7.3' }), 'Upgrading', /from 3\.6\.16 to 3\.7\.3/],
  [
    'a template that Kubernetes has not processed',
    healthy.set({ updateRevision: null }),
    'Upgrading',
    /Kubernetes .*StatefulSet/,
  ],
  [
    'members of two versions',
    healthy.set({ templateVersion: version('3.7.3'), updateRevision: 'r2' }).withSpec({ version: '3.7.3' }),
    'Upgrading',
    /^Replacing Pod demo-2 .*template/,
  ],
  [
    'members of two versions before Kubernetes reports the revision',
    healthy
      .set({ templateVersion: version('3.7.3'), updateRevision: null })
      .withSpec({ version: '3.7.3' })
      .starting(2),
    'Upgrading',
    /./,
  ],
  ['a template to roll out', healthy.set({ updateRevision: 'r2' }), 'Upgrading', /^Replacing Pod demo-2/],
  [
    'a step that etcd does not support',
    healthy.withSpec({ version: '3.5.35' }),
    'Running',
    /3\.6\.16 to 3\.5\.35/,
  ],
  // Faults
  ['a deleted Pod', healthy.withoutPod(2), 'Recovering', /^1 of 3 .*: demo-2 \(Pod does not exist\)\.$/],
  [
    'a lost disk',
    healthy.withoutPod(2).listing(aRow(0), aRow(1)).written().starting(2),
    'Recovering',
    /first response .* demo-2\.$/,
  ],
  ['all Pods deleted', healthy.written().starting(0, 1, 2), 'Recovering', /^3 of 3 .*not serving/],
  [
    'a lost quorum',
    healthy
      .written()
      .starting(1)
      .starting(2)
      .pod(0, { ready: false })
      .withAgentStatus(0, {
        etcd: { leaderId: null },
        decision: { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' },
      }),
    'Recovering',
    /^It knows no leader\. .*demo-1 \(.*demo-0\. The operator does not recover automatically/,
  ],
  ['two of three volumes lost', twoVolumesLost, 'Failed', /demo-1, demo-2 are empty.* 1 of 3 .*requires 2/],
  [
    'a member that requires manual intervention',
    healthy.gated(2, 'VolumeFull'),
    'Recovering',
    /demo-2 \(VolumeFull\)\. demo-2: VolumeFull: It waits: VolumeFull\.$/,
  ],
  [
    'inconsistent data',
    healthy.withAgentStatus(0, {
      decision: { kind: 'wait', reason: 'HashMismatch', message: 'Voters differ.' },
    }),
    'Running',
    /^demo-0: HashMismatch: Voters differ\.$/,
  ],
  [
    'a partition that only the leader sees',
    healthy.withAgentStatus(0, {
      decision: { kind: 'wait', reason: 'MemberUnhealthy', message: 'a1 does not answer.' },
    }),
    'Running',
    /^demo-0: MemberUnhealthy: a1 does not answer\.$/,
  ],
  // User errors
  ['an even size', healthy.withSpec({ size: 4 }), 'Failed', /^spec\.size: .*\bodd\b/],
  ['authentication without TLS', healthy.withSpec(AUTH), 'Failed', /^spec\.security: .*auth\.enabled.*TLS/],
  [
    'pending authentication while all members serve',
    healthy.withSpec({ security: { tls: {}, auth: { enabled: true } } }).withTls(TLS),
    'Running',
    /^Authentication will be enabled .*serving/,
  ],
  [
    'foreign data',
    aNewCluster().set({ replicas: 3 }).starting(1, 2).pod(0).gated(0, 'FormationBlocked').recorded(blocked()),
    'Failed',
    /^Foreign data was found\. .* EtcdCluster demo with etcd\.etcd\.io\/adopt=true/,
  ],
  [
    'an unreadable record and no serving member',
    aNewCluster().withRecord({ kind: 'unreadable', why: 'it is not JSON' }),
    'Failed',
    /demo-formation.*\(it is not JSON\).*Correct .*delete both .*StatefulSet/,
  ],
  [
    'an unreadable record while members serve',
    healthy.withRecord({ kind: 'unreadable', why: 'it is not JSON' }),
    'Running',
    /demo-formation.*\(it is not JSON\).*delete .*cluster ID c1/,
  ],
  [
    'a missing record',
    healthy.withRecord({ kind: 'absent' }),
    'Running',
    /demo-formation\) is missing[^.]*\. The operator re-creates .*cluster ID c1/,
  ],
  [
    'a missing record and no known cluster ID',
    aNewCluster().set({ replicas: 3 }).starting(0, 1, 2).withRecord({ kind: 'absent' }),
    'Failed',
    /demo-formation\) is missing.*manually.*phase Formed.*phase Unformed only/,
  ],
  ['no record yet', aNewCluster().withRecord({ kind: 'absent' }), 'Creating', /./],
  [
    'a database that is close to its quota',
    healthy.withAgentStatus(2, { decision: { reason: 'SpaceLow', message: 'More than 80 %.' } }),
    'Running',
    /^demo-2: SpaceLow: More than 80 %\.$/,
  ],
  ['a pause', healthy.withSpec({ pause: true }), 'Running', /spec\.pause is true/],
  [
    'a pause while the size differs',
    healthy.withSpec({ pause: true, size: 5 }),
    'Scaling',
    /spec\.pause is true/,
  ],
  [
    'a deletion timestamp',
    twoVolumesLost.withMetadata({ deletionTimestamp: '2026-01-01T00:00:00Z' }),
    'Deleting',
    /./,
  ],
];

function hibernated(): AnObservedCluster {
  return anObservedCluster(3).written().withSpec({ size: 0 }).set({ replicas: 0 }).withoutPods().written();
}
