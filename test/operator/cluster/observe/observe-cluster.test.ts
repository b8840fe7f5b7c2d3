import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { observeCluster } from '../../../../src/operator/cluster/observe/observe-cluster.ts';
import { CONFIG_MAP } from '../../../../src/resources/kubernetes-resource-kinds.ts';
import { ownerReferenceOf } from '../../../../src/resources/object-metadata.ts';
import { aManualClock } from '../../../support/manual-clock.ts';
import { aClusterObjectSet, type ClusterObjectSet, viewsOf } from '../../cluster-objects-fixture.ts';

/** Returns how the formation record is observed if its owner has this UID. */
function recordOf(ownerUid: string | undefined): unknown {
  const world = aClusterObjectSet();
  const children: ClusterObjectSet['children'] = world.children.map(([type, child]) =>
    type !== CONFIG_MAP || ownerUid === undefined
      ? [type, child]
      : [
          type,
          {
            ...child,
            metadata: { ...child.metadata, ownerReferences: [ownerReferenceOf('demo', ownerUid)] },
          },
        ],
  );
  const deps = {
    views: viewsOf([{ ...world, children }]),
    states: { get: () => undefined },
    clock: aManualClock(Date.parse('2026-01-02T03:14:05Z')),
  };
  return observeCluster(deps, 'shop/demo')?.record.kind;
}

describe('the observed formation record', () => {
  it('is present if this cluster owns it, or if a user created it without an owner', () => {
    assert.equal(recordOf('cluster'), 'present');
    assert.equal(recordOf(undefined), 'present');
  });

  it('is absent if it belongs to a deleted cluster, so that the new cluster is not considered formed', () => {
    assert.equal(recordOf('cluster-before'), 'absent');
  });
});
