import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { clusterStateForRestore } from '../../../../src/cluster/cluster-state-for-restore.ts';
import { ordinalsOf } from '../../../../src/model/member-names-and-urls.ts';
import { newMigrationRecord } from '../../../../src/model/migration/migration-record.ts';
import { checkPause, checkReplacements } from '../../../../src/model/restore/preflight-checks.ts';
import { type Obstacles, planCluster } from '../../../../src/operator/cluster/plan/cluster-plan.ts';
import { withSpec } from '../../../../src/operator/cluster/plan/configuration.ts';
import { volumeCheckSubjectOf } from '../../../../src/operator/cluster/plan/plan-volume-replacement.ts';
import type { ObservedCluster } from '../../../../src/resources/read/observed-cluster.ts';
import { PLAIN, type TlsMode } from '../../../../src/resources/tls-mode.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { aRow, version } from '../../../support/observed-objects-fixture.ts';

const HUGE = { requests: { cpu: '5000' } };
const INTERMEDIATE = { client: 'both', peer: 'prepared' } as const;
const ON = { client: 'tls', peer: 'tls' } as const;

/** Gives a Pod the current template, with which it cannot be scheduled. */
function withPendingPod(cluster: AnObservedCluster, ordinal: number): AnObservedCluster {
  const { updateRevision, templateVersion } = cluster.observed.statefulSet ?? assert.fail();
  return cluster
    .stuck(ordinal, 'Unschedulable')
    .pod(ordinal, { revision: String(updateRevision), version: templateVersion });
}

function duringRestore(cluster: AnObservedCluster): AnObservedCluster {
  const active = { name: 'r', kind: 'Replace', state: 'Seeding', from: {}, cutover: {} };
  return cluster.withRecord({ ...cluster.observed.record, restores: { active, history: [] } } as never);
}

describe('a restore', () => {
  const edited = anObservedCluster().served().withSpec({ resources: HUGE }).applied();

  it('stops no member until the current template has served', () => {
    const objectionIn = ({ observed }: AnObservedCluster) =>
      checkReplacements({ ...clusterStateForRestore(observed), members: [{ runs: 'unknown' } as never] })
        ?.message;
    assert.match(objectionIn(edited) ?? '', /no member has served/);
    assert.match(objectionIn(withPendingPod(edited, 2)) ?? '', /demo-2 cannot run/);
    assert.equal(objectionIn(edited.pod(2, { revision: 'r1+' })), undefined);
    assert.equal(objectionIn(anObservedCluster().stuck(2, 'Unschedulable')), undefined);
  });

  it('lets a correction reach the Pods that cannot run, and holds back everything else', () => {
    const corrected = duringRestore(withPendingPod(edited, 2)).withSpec({
      resources: {},
      size: 5,
      version: '3.7.3',
    });
    const { spec } = corrected.plan.configuration;
    assert.deepEqual([spec.resources, spec.size, spec.version], [{}, 3, '3.6.16']);
    assert.equal(corrected.plan.keepsStatefulSet, false);
    assert.equal(corrected.applied().plan.rollout.kind, 'replace');
  });

  it('keeps the template if the edit repairs nothing', () => {
    const { plan } = duringRestore(anObservedCluster().served()).withSpec({
      resources: HUGE,
      onSuperseded: 'Stop',
    });
    assert.deepEqual([plan.keepsStatefulSet, plan.configuration.spec.resources], [true, undefined]);
    assert.equal(plan.configuration.spec.onSuperseded, 'Stop');
  });

  it('is not held up by a size that it holds back itself', () => {
    assert.equal(
      clusterStateForRestore(duringRestore(anObservedCluster()).withSpec({ size: 1 }).observed).size,
      3,
    );
  });
});

describe('a minor upgrade', () => {
  const single = anObservedCluster(1).served();
  const upgrading = single.withSpec({ version: '3.7.3', resources: HUGE }).applied();

  it('is reverted at once if it has never run', () => {
    const reverted = withPendingPod(upgrading, 0).withSpec({ version: '3.6.16', resources: {} });
    assert.deepEqual(reverted.plan.version.version, version('3.6.16'));
  });

  it('is not reverted while its last member may be completing it', () => {
    const starting = upgrading
      .starting(0)
      .pod(0, { version: version('3.7.3') })
      .withSpec({ version: '3.6.16' });
    assert.deepEqual(starting.plan.version.version, version('3.7.3'));
  });

  it('is not taken for the repair of Pods that another edit has broken', () => {
    const broken = single.withSpec({ repository: 'typo/etcd' }).applied().stuck(0, 'ImagePullBackOff');
    const { plan } = broken.withSpec({ repository: 'mirror/etcd', version: '3.7.3' });
    assert.deepEqual(
      [plan.configuration.spec.repository, plan.configuration.spec.version],
      ['mirror/etcd', '3.6.16'],
    );
  });

  it('does not keep a broken image while it holds back its own', () => {
    const broken = single
      .withSpec({ image: 'typo/etcd:3.6.16' })
      .applied()
      .set({ templateImage: 'typo/etcd:3.6.16' });
    const { spec } = broken
      .stuck(0, 'Unschedulable')
      .withSpec({ image: 'mirror/etcd:3.7.3', version: '3.7.3' }).plan.configuration;
    assert.deepEqual([spec.image, spec.version], [undefined, '3.6.16']);
  });

  it('waits for its safety backup, and so does the restart for the rest of the edit', () => {
    const edited = anObservedCluster().served().withSpec({ version: '3.7.3' }).set({ updateRevision: 'r2' });
    const plan = planCluster(edited.observed, { version: { reason: 'BackingUp', message: 'Waiting.' } });
    assert.deepEqual(
      [plan.configuration.spec.version, plan.rollout.kind, plan.isHeldBack],
      ['3.6.16', 'waiting', true],
    );
  });
});

describe('a switch to TLS', () => {
  const switching = anObservedCluster()
    .served()
    .withSpec({ security: { tls: {} } });

  it('is in progress between its rollouts', () => {
    const between = switching.withTls(INTERMEDIATE).served();
    assert.deepEqual(
      ['Ready', 'Progressing', 'TLSReady'].map((type) => between.condition(type).split(' ')[0]),
      ['False', 'True', 'False'],
    );
  });

  it('is complete only when the last Pod rejects plain text', () => {
    const last = switching.withTls(ON).pod(0, { tls: INTERMEDIATE });
    assert.equal(last.condition('TLSReady'), 'False TLSUnderWay');
    assert.equal(last.pod(0, { tls: ON }).condition('TLSReady'), 'True Encrypted');
  });

  for (const [name, security, from, to] of [
    ['on', { tls: {} }, INTERMEDIATE, ON],
    ['off', {}, ON, INTERMEDIATE],
  ] as const) {
    /** Returns a cluster whose members have all restarted in the next mode, and have just lost their quorum. */
    const restarted = (size: number, served: TlsMode | undefined): AnObservedCluster => {
      const edited = anObservedCluster(size).withSpec({ security }).withTls(from);
      const { spec } = edited.plan.configuration;
      const configurations = { applied: { spec, tls: to }, served: served && { spec, tls: served } };
      return ordinalsOf(size)
        .reduce(
          (cluster, ordinal) =>
            cluster.pod(ordinal, { tls: to, revision: 'r1+' }).gated(ordinal, 'QuorumLost'),
          edited.set({ tls: to, updateRevision: 'r1+', configurations }),
        )
        .written();
    };

    it(`returns to the listed peer URLs if all members restart at once while TLS is turned ${name}`, () => {
      for (const served of [from, to, undefined]) {
        const cut = restarted(3, served).later(60_000);
        assert.equal(cut.plan.tls.mode.peer, from.peer);
        assert.equal(cut.applied().plan.tls.mode.peer, from.peer);
      }
    });

    it(`continues to turn TLS ${name} during a short outage, and with a single member`, () => {
      assert.deepEqual(restarted(3, from).later(59_000).plan.tls.mode, to);
      assert.deepEqual(restarted(1, from).later(60_000).plan.tls.mode, to);
    });
  }

  it('returns to the listed peer URLs if a re-created StatefulSet has skipped the steps to plain text', () => {
    const deleted = anObservedCluster().withTls(ON).withSpec({ security: {} }).withoutSet().withoutPods();
    const cut = [0, 1, 2]
      .reduce((cluster, ordinal) => cluster.pod(ordinal).gated(ordinal, 'QuorumLost'), deleted.applied())
      .listing(...[0, 1, 2].map((ordinal) => ({ ...aRow(ordinal), peerUrl: 'https://member:2380' })))
      .written()
      .later(60_000);
    assert.equal(cut.observed.statefulSet?.tls.peer, 'plain');
    assert.equal(cut.plan.tls.mode.peer, 'tls');

    // The status has the URLs of the Pods, not those of the member list.
    assert.equal(cut.applied().withoutPods().plan.tls.mode.peer, 'tls');
  });

  it('does not follow the peer URLs of a migration source that uses auto-TLS', () => {
    const endpoints = ['http://old:2379'];
    const base = anObservedCluster()
      .withSpec({ migration: { endpoints, peerAutoTLS: true } })
      .served();
    const source = [0, 1, 2].map((n) => ({
      ...aRow(n),
      id: `b${n}`,
      name: `old-${n}`,
      peerUrl: `https://old-${n}:2380`,
    }));
    for (const state of ['BackingUp', 'Joining', 'Paused']) {
      const migration = {
        ...newMigrationRecord(endpoints, 1, '2026-01-01T00:00:00Z'),
        state,
        members: source,
      };
      const waiting = [0, 1, 2]
        .reduce((cluster, ordinal) => cluster.gated(ordinal, 'QuorumLost'), base)
        .withRecord({ ...base.observed.record, migration } as never)
        .listing(...source)
        .written();
      assert.equal(waiting.later(60_000).plan.tls.mode.peer, 'plain');
    }
  });

  it('keeps client TLS in a re-created StatefulSet until authentication has been disabled', () => {
    const secure = anObservedCluster()
      .withTls(ON)
      .withSpec({ security: { tls: {} } });
    const deleted = (cluster: AnObservedCluster) =>
      cluster.withSpec({ security: {} }).withoutSet().withoutPods().written();
    const withAuth = deleted(secure.withSpec({ security: { tls: {}, auth: { enabled: true } } }).written());
    assert.equal(withAuth.condition('AuthReady'), 'False AuthUnderWay');
    assert.equal(withAuth.plan.tls.mode.client, 'optional');
    assert.equal(deleted(secure.withTls(PLAIN).written()).plan.tls.mode.client, 'plain');
  });

  it('holds back nothing else if its certificates are not available', () => {
    const obstacle = { reason: 'SecretMissing', message: 'No.' } as const;
    const { configuration } = planCluster(switching.withSpec({ size: 5 }).observed, { tls: obstacle });
    assert.deepEqual([configuration.tls.client, configuration.spec.size], ['plain', 5]);
  });
});

describe('a pause', () => {
  it('keeps the applied spec as the goal, and the status shows that an edit is pending', () => {
    const paused = anObservedCluster().served().withSpec({ pause: true });
    const edited = paused.withSpec({ resources: HUGE, security: { tls: {}, auth: { enabled: true } } });
    assert.deepEqual(edited.plan.configuration, paused.plan.configuration);
    assert.deepEqual(
      [paused.condition('Ready'), edited.condition('Ready')],
      ['True AsWanted', 'False Paused'],
    );
    assert.equal(edited.status.phase, 'Running');
  });

  it('does not hide that the version cannot be reached', () => {
    const paused = anObservedCluster().served().withSpec({ version: '3.5.35', pause: true });
    assert.equal(paused.condition('UpgradeBlocked'), 'True StepNotSupported');
  });

  it('leaves users and passwords alone, and holds a restore, if the record may lag behind them', () => {
    const paused = anObservedCluster().served().withSpec({ pause: true });
    const edited = paused.withSpec({ security: { tls: {}, auth: { enabled: true } } });
    const objectionIn = ({ observed }: AnObservedCluster) =>
      checkPause({ kind: 'Replace' } as never, clusterStateForRestore(observed))?.reason;
    assert.deepEqual([paused.plan.keepsAccess, objectionIn(paused)], [false, undefined]);
    assert.deepEqual([edited.plan.keepsAccess, objectionIn(edited)], [true, 'ClusterPaused']);
  });
});

describe('volumes', () => {
  const storage = { updateStrategy: 'Replace', size: '512Mi' } as const;

  it('that the data might not fit on hold back only the storage', () => {
    const down = anObservedCluster(1).served().stuck(0, 'Unschedulable');
    const { configuration, volumes } = down.withSpec({ storage, resources: HUGE, size: 3 }).plan;
    assert.deepEqual(
      [configuration.spec.storage, configuration.spec.resources, configuration.spec.size],
      [undefined, HUGE, 3],
    );
    assert.equal(volumes.kind, 'unsafe');
  });

  it('do not shrink in a hibernated cluster, whose data has an unknown size', () => {
    const { configuration } = anObservedCluster(1)
      .served()
      .withSpec({ storage, size: 0 })
      .stuck(0, 'Unschedulable').plan;
    assert.equal(configuration.spec.storage, undefined);
  });

  it('are replaced before the scale-down that would make that impossible', () => {
    const other = { updateStrategy: 'Replace', storageClassName: 'fast' } as const;
    const edited = anObservedCluster().served().withSpec({ size: 1, storage: other });
    assert.deepEqual([edited.plan.size.replicas, edited.plan.volumes.kind], [3, 'check']);
    assert.match(edited.status.message ?? '', /scale-down to 1 follows/);
    assert.equal(anObservedCluster(5).served().withSpec({ size: 1, storage: other }).plan.size.replicas, 3);
  });

  it('hold back that scale-down also while no member serves, as at the end of a restore', () => {
    const planFor = (storageClassName: string) => {
      const { observed } = anObservedCluster()
        .served()
        .starting(0, 1, 2)
        .withSpec({ size: 1, storage: { updateStrategy: 'Replace', storageClassName } });
      const claims = observed.claims.map((claim) => ({ ...claim, storageClassName: 'slow' }));
      const claimTemplate = { storageClassName: 'slow', requestedBytes: 2 ** 30, createdAtMs: 0 };
      return planCluster({ ...observed, claims, claimTemplate });
    };
    assert.deepEqual([planFor('fast').targetSize, planFor('fast').volumes.kind], [3, 'none']);
    assert.equal(planFor('slow').targetSize, 1);
  });
});

describe('a scale-down to one member', () => {
  const running = anObservedCluster().served().later(60_000);

  it('waits until a new template has served, or is reverted', () => {
    const edited = running.withSpec({ size: 1, resources: HUGE });
    assert.equal(edited.plan.targetSize, 3);
    assert.equal(withPendingPod(edited.applied(), 2).plan.targetSize, 3);
    assert.equal(running.withSpec({ size: 1 }).set({ updateRevision: 'r2' }).plan.targetSize, 1);
  });
});

describe('a template that cannot be used', () => {
  it('holds back neither scaling nor other objects', () => {
    const edited = anObservedCluster()
      .served()
      .withSpec({ size: 5, resources: HUGE, version: '3.7.3', clientService: {} });
    const { spec } = planCluster(edited.observed, {
      template: { reason: 'ObjectRefused', message: 'No.' },
    }).configuration;
    assert.deepEqual(spec, { size: 5, version: '3.6.16', clientService: {} });
  });
});

describe('the StatefulSet', () => {
  const storage = { updateStrategy: 'Replace', storageClassName: 'fast' } as const;
  const checked = (cluster: AnObservedCluster): ObservedCluster => {
    const { observed } = cluster;
    const volumeCheck = {
      subject: volumeCheckSubjectOf(observed),
      hasPassed: true,
      storageClassName: 'fast',
    };
    return { ...observed, volumeCheck } as ObservedCluster;
  };
  const base = anObservedCluster().served();
  const { observed } = base.withSpec({ storage });
  const claimTemplate = { storageClassName: 'slow', requestedBytes: 1, createdAtMs: 0 };
  const volumesOf = (cluster: AnObservedCluster, obstacles?: Obstacles): string =>
    planCluster({ ...checked(cluster), claimTemplate }, obstacles).volumes.kind;

  it('is deleted for new volumes only if it can be created again from the spec', () => {
    const obstacle = { reason: 'ObjectRefused', message: 'No.' } as const;
    const edited = base.withSpec({ storage });
    assert.equal(volumesOf(edited), 'template');
    assert.equal(volumesOf(edited.withSpec({ resources: HUGE })), 'waiting');
    assert.equal(volumesOf(edited.withSpec({ resources: HUGE }), { template: obstacle }), 'waiting');
    assert.equal(volumesOf(edited.withSpec({ security: { tls: {} } }), { tls: obstacle }), 'waiting');
  });

  it('is created again with the image of its Pods, not with that of a version that is held back', () => {
    const spec = { ...observed.cluster.spec, version: '3.7.3', image: 'mirror/etcd:3.7.3' };
    const imageWith = (image: string | undefined) =>
      planCluster({
        ...withSpec(observed, spec),
        statefulSet: undefined,
        pods: observed.pods.map((pod) => ({ ...pod, image })),
      }).configuration.spec.image;
    assert.deepEqual(
      [imageWith('mirror/etcd:3.6.16'), imageWith(undefined)],
      ['mirror/etcd:3.6.16', undefined],
    );
  });

  it('must have the planned template before the cluster is ready', () => {
    assert.equal(base.withSpec({ resources: HUGE }).condition('Ready'), 'False RollingOut');
  });
});
