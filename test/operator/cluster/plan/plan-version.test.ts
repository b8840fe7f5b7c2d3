import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkVersionChange } from '../../../../src/model/allowed-version-changes.ts';
import { formatEtcdVersion } from '../../../../src/model/etcd-version.ts';
import { planVersion } from '../../../../src/operator/cluster/plan/plan-version.ts';
import fc from '../../../support/fast-check.ts';
import { blocked, forming } from '../../../support/member-view-fixture.ts';
import {
  AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow, version } from '../../../support/observed-objects-fixture.ts';
import { anyFormedCluster } from './arbitrary-formed-cluster.ts';

type Case = readonly [behavior: string, observed: AnObservedCluster, expected: string];

const stopped = anObservedCluster(3).written().withoutPods().set({ replicas: 0 });

const CASES: readonly Case[] = [
  ['uses the desired version for a new cluster', aNewCluster().withSpec({ version: 'v3.7.3' }), '3.7.3'],
  ['uses the default if the spec has no version', versionless(aNewCluster()), '3.6.16'],
  ['stays the same if the spec is unchanged', anObservedCluster(), '3.6.16 of 3.6.16'],
  ['goes to a newer patch', withVersion('3.6.17'), '3.6.17 of 3.6.16'],
  ['goes back to an older patch', withVersion('3.6.15'), '3.6.15 of 3.6.16'],
  ['goes to the next minor', withVersion('3.7.3'), '3.7.3 of 3.6.16'],
  [
    'rejects a downgrade to an older minor version',
    withVersion('3.5.35'),
    '3.6.16 of 3.6.16 StepNotSupported',
  ],
  [
    'checks the step from the lowest running version',
    withVersion('3.7.3').withAgentStatus(2, { etcd: { version: '3.6.10' } }),
    '3.6.16 of 3.6.10 StepNotSupported',
  ],
  ['keeps the current version while the spec is invalid', withVersion('3.6.1000'), '3.6.16 of 3.6.16'],
  [
    'uses a placeholder if no version is known and nothing is created',
    aNewCluster().withSpec({ version: '3.6.x' }),
    '3.5.0',
  ],
  // Only when the cluster is fully healthy at its desired size
  [
    'waits for a size change in the same edit',
    withVersion('3.7.3').withSpec({ size: 5 }),
    '3.6.16 of 3.6.16 ScalingUnderWay',
  ],
  [
    'waits while members are joining',
    withVersion('3.7.3').withSpec({ size: 5 }).set({ replicas: 5 }).starting(3, 4),
    '3.6.16 of 3.6.16 MembersUnhealthy',
  ],
  [
    'waits while members are leaving',
    withVersion('3.7.3').pod(3, { deleting: true }),
    '3.6.16 of 3.6.16 ScalingUnderWay',
  ],
  ['waits while a voter is down', withVersion('3.7.3').starting(1), '3.6.16 of 3.6.16 MembersUnhealthy'],
  [
    'waits while an agent does not respond',
    withVersion('3.7.3').withUnreachableAgents(1),
    '3.6.16 of 3.6.16 MembersUnhealthy',
  ],
  [
    'waits for an unschedulable Pod, which no version fixes',
    withVersion('3.7.3').stuck(2, 'Unschedulable'),
    '3.6.16 of 3.6.16 MembersUnhealthy',
  ],
  [
    'waits for members to resume after hibernation',
    stopped.withSpec({ version: '3.7.3' }),
    '3.6.16 of 3.6.16 ScalingUnderWay',
  ],
  [
    're-creates a deleted StatefulSet with the previous version',
    stopped.withoutSet().withSpec({ version: '3.7.3' }),
    '3.6.16 of 3.6.16 ScalingUnderWay',
  ],
  ['takes a patch in hibernation', stopped.withSpec({ size: 0, version: '3.6.17' }), '3.6.17 of 3.6.16'],
  [
    'takes no minor step in hibernation',
    stopped.withSpec({ size: 0, version: '3.7.3' }),
    '3.6.16 of 3.6.16 MembersUnhealthy',
  ],
  [
    'returns from a minor step that an earlier release took in hibernation',
    stopped.set({ templateVersion: version('3.7.3') }),
    '3.6.16 of 3.6.16',
  ],
  [
    'takes no second step in hibernation before any member has run the first',
    stopped.withStatusFields({ version: 'v3.5.35' }).withSpec({ size: 0, version: '3.7.3' }),
    '3.6.16 of 3.5.35 StepNotSupported',
  ],
  [
    'waits for the members to resume if their last version is unknown',
    stopped.unwritten().withSpec({ size: 0, version: '3.7.3' }),
    '3.6.16 MembersUnhealthy',
  ],
  // etcd 3.7 crashes on WAL entries that 3.5 wrote
  [
    'first converts a WAL that has entries from 3.5',
    withVersion('3.7.3').withAgentStatus(1, { log: 'old' }),
    '3.6.16 of 3.6.16 LogsTooOld',
  ],
  ['ignores such a WAL on 3.6', withVersion('3.6.17').withAgentStatus(1, { log: 'old' }), '3.6.17 of 3.6.16'],
  [
    'waits for the agents to report that their WALs are clean',
    withVersion('3.7.3').withoutWalStatus(1),
    '3.6.16 of 3.6.16 LogsTooOld',
  ],
  [
    'does not wait for the WAL of a Pod that is not a member',
    withVersion('3.7.3').listing(aRow(0), aRow(1)).withoutWalStatus(2),
    '3.7.3 of 3.6.16',
  ],
  [
    'also checks the WALs during another rollout',
    withVersion('3.7.3')
      .pod(2, { version: version('3.6.15') })
      .withAgentStatus(1, { log: 'old' }),
    '3.6.16 of 3.6.16 LogsTooOld',
  ],
  // Corrections do not wait
  [
    'corrects a nonexistent image for a new cluster, in either direction',
    aNewCluster()
      .withSpec({ version: '3.6.16' })
      .set({ templateVersion: version('3.7.99') })
      .stuck(0, 'ImagePullBackOff')
      .stuck(1, 'ImagePullBackOff')
      .stuck(2, 'ImagePullBackOff'),
    '3.6.16',
  ],
  [
    'corrects it in the middle of a rollout',
    halfway('3.7.99').withSpec({ version: '3.7.3' }),
    '3.7.3 of 3.6.16',
  ],
  [
    'goes back in the middle of a rollout',
    halfway('3.7.99').withSpec({ version: '3.6.16' }),
    '3.6.16 of 3.6.16',
  ],
  [
    'corrects it although a size was edited, too',
    halfway('3.7.99').withSpec({ version: '3.7.3', size: 5 }),
    '3.7.3 of 3.6.16',
  ],
  [
    'takes no further step until all members are upgraded',
    halfway('3.7.3').withStatusFields({ version: 'v3.6.16' }).withoutPod(0, 1).withSpec({ version: '3.8.0' }),
    '3.7.3 of 3.6.16 StepNotSupported',
  ],
  [
    'corrects an image that was removed from its registry, although members are missing',
    withVersion('3.6.17').stuck(2, 'ImagePullBackOff'),
    '3.6.17 of 3.6.16',
  ],
  [
    'corrects it during a scale-up',
    withVersion('3.6.17').withSpec({ size: 5 }).set({ replicas: 4 }).stuck(3, 'ImagePullBackOff'),
    '3.6.17 of 3.6.16',
  ],
  [
    'corrects it after hibernation, although more members are listed than resume',
    stopped.withSpec({ size: 1, version: '3.6.17' }).set({ replicas: 1 }).stuck(0, 'ImagePullBackOff'),
    '3.6.17 of 3.6.16',
  ],
  // Without agent reports
  [
    'uses the Pod versions of a formed cluster whose agents do not respond',
    withVersion('3.5.35')
      .withUnreachableAgents(0, 1, 2)
      .withStatusFields({})
      .pod(0, { agent: { kind: 'never' } }),
    '3.6.16 of 3.6.16 StepNotSupported',
  ],
  [
    'uses the template if no Pod is ready either',
    anObservedCluster(1)
      .withStatusFields({})
      .starting(0)
      .pod(0, { version: undefined })
      .withSpec({ version: '3.5.35' }),
    '3.6.16 of 3.6.16 StepNotSupported',
  ],
  [
    'does not check the step while old data has not been adopted',
    withVersion('3.5.35').recorded(blocked()),
    '3.5.35 of 3.6.16',
  ],
  [
    'does not check the step while it is unknown whether the cluster was formed',
    aNewCluster().withRecord({ kind: 'absent' }).withSpec({ version: '3.5.35' }),
    '3.5.35',
  ],
  [
    'checks the step from the version that the seed runs',
    withVersion('3.5.35').recorded(forming()),
    '3.6.16 of 3.6.16 StepNotSupported',
  ],
];

describe('the version of the template', () => {
  for (const [behavior, { observed }, expected] of CASES) {
    it(`${behavior}: ${expected}`, () => {
      const plan = planVersion(observed);
      const running = plan.running === undefined ? [] : ['of', formatEtcdVersion(plan.running)];
      const because = plan.blocked === undefined ? [] : [plan.blocked.reason];
      assert.equal([formatEtcdVersion(plan.version), ...running, ...because].join(' '), expected);
      assert.match(plan.blocked?.message ?? '.', /\.$/);
    });
  }

  it('has no running version if no member reports one and the status has an invalid one', () => {
    const { observed } = anObservedCluster(1).withStatusFields({ version: 'no version' }).starting(0);
    assert.equal(planVersion(observed).running, undefined);
  });

  it('is raised only once every member runs it', () => {
    const oneLeft = halfway('3.7.3').withStatusFields({ version: 'v3.6.16' }).starting(0);
    assert.equal(oneLeft.status.version, 'v3.6.16');
    const allCame = oneLeft.pod(0, { ready: true, version: version('3.7.3') });
    const last = allCame
      .pod(1, { version: version('3.7.3') })
      .withAgentStatus(1, { etcd: { version: '3.7.3' } })
      .pod(2, { ready: true });
    assert.equal(last.status.version, 'v3.7.3');
  });

  it('never changes by a step that etcd does not support', () => {
    fc.assert(
      fc.property(anyFormedCluster(), ({ observed }) => {
        const { version: next, running } = planVersion(observed);
        const template = observed.statefulSet?.templateVersion;
        const isChange = template !== undefined && formatEtcdVersion(template) !== formatEtcdVersion(next);
        if (isChange && running !== undefined) {
          assert.notEqual(checkVersionChange(running, next).kind, 'blocked');
        }
      }),
    );
  });
});

function versionless({ observed }: AnObservedCluster): AnObservedCluster {
  const { version: _, ...spec } = observed.cluster.spec;
  return new AnObservedCluster({ ...observed, cluster: { ...observed.cluster, spec } });
}

function withVersion(text: string): AnObservedCluster {
  return anObservedCluster(3).withSpec({ version: text });
}

/** A cluster whose ordinal 2 was replaced and does not start. */
function halfway(text: string): AnObservedCluster {
  return anObservedCluster(3)
    .set({ templateVersion: version(text), updateRevision: 'r2' })
    .stuck(2, 'ImagePullBackOff')
    .pod(2, { version: version(text), revision: 'r2' })
    .listing(aRow(0), aRow(1), aRow(2));
}
