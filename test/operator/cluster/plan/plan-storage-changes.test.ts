import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { StorageSpec } from '../../../../src/api/types/storage-spec.ts';
import {
  bytesWhileGrowing,
  planStorageCorrection,
  planVolumeGrowth,
  volumesGrowing,
} from '../../../../src/operator/cluster/plan/plan-storage-changes.ts';
import { claimTemplateOf } from '../../../../src/resources/claim-template.ts';
import { aResolvedSpec } from '../../../resources/resolved-spec-fixture.ts';
import { blocked, unformed } from '../../../support/member-view-fixture.ts';
import { AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

const ORIGINAL: StorageSpec = { size: '1Gi', storageClassName: 'standard' };
const NO_CLASS = 'storageclass.storage.k8s.io "standard" not found';

/**
 * Plans the correction for a spec that now requests `desired`, while the StatefulSet still has the `original` storage.
 */
function planned(cluster: AnObservedCluster, desired: StorageSpec, original = ORIGINAL): string {
  const template = (storage: StorageSpec) => claimTemplateOf(aResolvedSpec({ storage }));
  const live = template(original);
  const plan = planStorageCorrection(
    cluster.observed,
    live === undefined ? undefined : [live],
    template(desired),
  );
  return plan.kind === 'remove-claims' ? plan.claims.map(({ name }) => name).join() : plan.kind;
}

const waiting = anObservedCluster(3).unwritten().recorded(unformed()).unbound(0, 1, 2);
const without = waiting.withoutSet();
const ALL = 'data-demo-0,data-demo-1,data-demo-2';

describe('a storage change before a cluster is formed', () => {
  for (const [what, desired] of Object.entries<StorageSpec>({
    'another class': { ...ORIGINAL, storageClassName: 'fast' },
    'a smaller size': { ...ORIGINAL, size: '512Mi' },
    'another access mode': {
      ...ORIGINAL,
      volumeClaimTemplate: { spec: { accessModes: ['ReadWriteOncePod'] } },
    },
    'no PVCs': { medium: 'Ephemeral' },
  })) {
    it(`re-creates the StatefulSet and then the PVCs: ${what}`, () => {
      assert.equal(planned(waiting, desired), 'remove-set');
      assert.equal(planned(without, desired), ALL);
      assert.equal(planned(waiting.recorded(blocked()), desired), 'remove-set');
    });
  }

  it('is not needed if the API server only filled in defaults, or if the volumes can be expanded', () => {
    for (const desired of [
      ORIGINAL,
      { ...ORIGINAL, size: '1024Mi' },
      { ...ORIGINAL, size: '2Gi' },
      { ...ORIGINAL, volumeClaimTemplate: { spec: { selector: { matchLabels: {} } } } },
    ]) {
      assert.equal(planned(waiting, desired), 'none');
      assert.equal(planned(without, desired), 'none');
    }
  });

  it('to the default StorageClass deletes only PVCs whose class does not exist', () => {
    const desired = { size: '1Gi' };
    assert.equal(planned(waiting, desired), 'remove-set');
    assert.equal(planned(without, desired), 'none');
    assert.equal(planned(without.claimWarned(1, 'ProvisioningFailed', NO_CLASS), desired), ALL);
  });

  it('deletes no PVC that was ever bound or that has a data source', () => {
    const desired = { ...ORIGINAL, storageClassName: 'fast' };
    const bound = anObservedCluster(3).unwritten().recorded(unformed()).withoutSet();
    assert.equal(planned(bound, desired), 'none');
    assert.equal(planned(bound.unbound(2), desired), 'data-demo-2');
    const { observed } = without;
    const sourced = observed.claims.map((claim) => ({ ...claim, isNew: false }));
    const plan = planStorageCorrection({ ...observed, claims: sourced }, undefined, undefined);
    assert.deepEqual(plan, { kind: 'none' });
  });

  it('is ignored once the cluster has had data, also while a restore replaces the data', () => {
    const desired = { ...ORIGINAL, storageClassName: 'fast' };
    assert.equal(planned(anObservedCluster(3).unbound(2), desired), 'none');
    assert.equal(planned(waiting.recorded({ ...unformed(), generation: 2 }), desired), 'none');
    assert.equal(planned(waiting.withStatusFields({ clusterID: 'c1' }), desired), 'none');
  });
});

const GIB = 1024 ** 3;

/** A cluster of three with 1 GiB volumes, whose spec requests `size`. */
function withSize(size: string | undefined): AnObservedCluster {
  return anObservedCluster(3).withSpec({ storage: size === undefined ? {} : { size } });
}

function claim(
  cluster: AnObservedCluster,
  ordinal: number,
  fields: Partial<AnObservedCluster['observed']['claims'][number]>,
): AnObservedCluster {
  const claims = cluster.observed.claims.map((each) =>
    each.ordinal === ordinal ? { ...each, ...fields } : each,
  );
  return new AnObservedCluster({ ...cluster.observed, claims });
}

function grown(cluster: AnObservedCluster): readonly string[] {
  return planVolumeGrowth(cluster.observed).claims.map(({ name }) => name);
}

describe('volume expansion', () => {
  it('sets the size from the spec on each PVC', () => {
    assert.deepEqual(planVolumeGrowth(withSize('2Gi').observed).size, '2Gi');
    assert.deepEqual(grown(withSize('2Gi')), ['data-demo-0', 'data-demo-1', 'data-demo-2']);
  });

  it('skips PVCs that request that size or more', () => {
    assert.deepEqual(grown(withSize('1Gi')), []);
    assert.deepEqual(grown(claim(withSize('2Gi'), 1, { requestedBytes: 3 * GIB })), [
      'data-demo-0',
      'data-demo-2',
    ]);
  });

  it('skips PVCs that are unbound or being deleted', () => {
    const unbound = claim(withSize('2Gi'), 0, { capacityBytes: undefined });
    assert.deepEqual(grown(claim(unbound, 2, { deleting: true })), ['data-demo-1']);
  });

  it('does nothing with ephemeral storage', () => {
    const ephemeral = anObservedCluster(3).withSpec({ storage: { medium: 'Ephemeral', size: '2Gi' } });
    assert.deepEqual(grown(ephemeral), []);
  });

  it('reports the volumes that Kubernetes has not expanded yet', () => {
    const requested = claim(withSize('2Gi'), 1, { requestedBytes: 2 * GIB });
    assert.match(volumesGrowing(requested.observed) ?? '', /expand PVC data-demo-1\./);
    assert.equal(requested.condition('Progressing'), 'True VolumesGrowing');
  });

  it('uses the smallest capacity until every member’s volume is expanded, and ignores retained volumes', () => {
    const half = claim(withSize('2Gi'), 1, { requestedBytes: 2 * GIB, capacityBytes: 2 * GIB });
    assert.equal(bytesWhileGrowing(half.observed), GIB);
    const { statefulSet } = half.observed;
    assert.ok(statefulSet !== undefined);
    const alone = { ...half.observed, statefulSet: { ...statefulSet, replicas: 0 } };
    assert.equal(bytesWhileGrowing(alone), undefined);
    assert.equal(bytesWhileGrowing(withSize('1Gi').observed), undefined);
  });

  it('is complete when every volume has the size that its PVC requests', () => {
    const done = claim(withSize('2Gi'), 1, { requestedBytes: 2 * GIB, capacityBytes: 2 * GIB });
    assert.equal(volumesGrowing(done.observed), undefined);
  });
});
