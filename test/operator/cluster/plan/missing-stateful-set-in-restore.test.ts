/** A StatefulSet that is deleted during a restore returns as the restore has recorded it. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { clusterStateForRestore } from '../../../../src/cluster/cluster-state-for-restore.ts';
import { checkStatefulSet } from '../../../../src/model/restore/preflight-checks.ts';
import { PLAIN } from '../../../../src/resources/tls-mode.ts';
import { formed } from '../../../support/member-view-fixture.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

const TLS = { tls: { enabled: true } };
const ON = { client: 'tls', peer: 'tls' } as const;
const PHASES = [
  ['Formed', 'Fencing'],
  ['Formed', 'Preparing'],
  ['Unformed', 'Seeding'],
  ['Forming', 'Seeding'],
  ['Formed', 'RollingBack'],
] as const;

/** Starts a recovery that records the StatefulSet as it is now. */
function restoring(cluster: AnObservedCluster, phase: string, state: string): AnObservedCluster {
  const { workload } = clusterStateForRestore(cluster.observed);
  const cutover = state === 'Fencing' || state === 'Preparing' ? undefined : { generation: 2 };
  const active = { name: 'r', kind: 'Survivor', state, from: {}, fenced: ['demo-0'], cutover, workload };
  const record = { ...formed(), phase, generation: 2 };
  return cluster.withRecord({ kind: 'present', record, restores: { active, history: [] } } as never);
}

describe('a StatefulSet that is deleted during a restore', () => {
  const served = anObservedCluster().served();

  it('returns with the same version, size and TLS mode while the members are stopped', () => {
    const stuck = [0, 1, 2].reduce((each, ordinal) => each.stuck(ordinal, 'ImagePullBackOff'), served);
    for (const [phase, state] of PHASES) {
      for (const edit of [
        { size: 0, version: '3.5.35' },
        { size: 1, version: '3.7.3', security: TLS },
      ]) {
        const deleted = restoring(stuck, phase, state).withSpec(edit).withoutSet();
        for (const { plan } of [deleted, deleted.withoutPods()]) {
          const { spec, tls } = plan.configuration;
          assert.deepEqual(
            [spec.version, spec.size, tls, plan.keepsStatefulSet],
            ['3.6.16', 3, PLAIN, false],
          );
        }
      }
    }
  });

  it('is not reported as a scale-down', () => {
    const objectionIn = ({ observed }: AnObservedCluster) =>
      checkStatefulSet(clusterStateForRestore(observed));
    assert.equal(objectionIn(served), undefined);
    assert.match(objectionIn(served.withoutSet())?.message ?? '', /^The StatefulSet demo does not exist/);
  });

  it('keeps TLS and a custom image', () => {
    const image = 'registry.example/etcd:3.6.16';
    const secure = anObservedCluster().withTls(ON).set({ templateImage: image });
    const edit = { security: {}, version: '3.7.3', image: 'registry.example/etcd:3.7.3' };
    const { plan } = restoring(secure, 'Unformed', 'Seeding').withSpec(edit).withoutSet().withoutPods();
    const { spec, tls } = plan.configuration;
    assert.deepEqual([spec.image, tls], [image, ON]);
  });

  it('has the version and the TLS mode of the committed data before any member has run', () => {
    for (const version of ['3.5.35', '3.7.3']) {
      const joining = restoring(anObservedCluster(), 'Formed', 'Joining');
      const { configuration } = joining.withSpec({ version, security: TLS }).withoutSet().withoutPods().plan;
      assert.deepEqual([configuration.spec.version, configuration.tls], ['3.6.16', PLAIN]);
    }
  });
});

it('the status does not report the version that a restore has recorded before a member runs it', () => {
  const upgrading = anObservedCluster().served().withSpec({ version: '3.7.3' }).applied().written();
  const seeding = restoring(upgrading, 'Unformed', 'Seeding');
  const gated = [0, 1, 2].reduce((each, ordinal) => each.gated(ordinal, 'SeedTurn'), seeding);
  assert.notEqual(gated.status.version, 'v3.7.3');
});
