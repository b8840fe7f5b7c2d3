import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { StorageSpec } from '../../../../src/api/types/storage-spec.ts';
import { planStorageCorrection } from '../../../../src/operator/cluster/plan/storage-correction.ts';
import { claimTemplateOf } from '../../../../src/resources/claim-template.ts';
import { aResolvedSpec } from '../../../resources/a-blueprint.ts';
import { blocked, unformed } from '../../../support/a-member-view.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/an-observed-cluster.ts';

const AS_MADE: StorageSpec = { size: '1Gi', storageClassName: 'standard' };
const NO_CLASS = 'storageclass.storage.k8s.io "standard" not found';

/** Three claims that never got a volume, of which the spec now says `wanted`; the StatefulSet is as it was made. */
function planned(cluster: AnObservedCluster, wanted: StorageSpec, made = AS_MADE): string {
  const template = (storage: StorageSpec) => claimTemplateOf(aResolvedSpec({ storage }));
  const live = template(made);
  const plan = planStorageCorrection(
    cluster.observed,
    live === undefined ? undefined : [live],
    template(wanted),
  );
  return plan.kind === 'remove-claims' ? plan.claims.map(({ name }) => name).join() : plan.kind;
}

const waiting = anObservedCluster(3).unwritten().recorded(unformed()).unbound(0, 1, 2);
const without = waiting.withoutSet();
const ALL = 'data-demo-0,data-demo-1,data-demo-2';

describe('storage that is corrected before a cluster is formed', () => {
  for (const [what, wanted] of Object.entries<StorageSpec>({
    'another class': { ...AS_MADE, storageClassName: 'fast' },
    'a smaller size': { ...AS_MADE, size: '512Mi' },
    'another way to mount': {
      ...AS_MADE,
      volumeClaimTemplate: { spec: { accessModes: ['ReadWriteOncePod'] } },
    },
    'no claims': { medium: 'Ephemeral' },
  })) {
    it(`makes the StatefulSet anew, and then the claims: ${what}`, () => {
      assert.equal(planned(waiting, wanted), 'remove-set');
      assert.equal(planned(without, wanted), ALL);
      assert.equal(planned(waiting.recorded(blocked()), wanted), 'remove-set');
    });
  }

  it('is as it shall be where the server has only filled in what was left out, or volumes can grow', () => {
    for (const wanted of [
      AS_MADE,
      { ...AS_MADE, size: '1024Mi' },
      { ...AS_MADE, size: '2Gi' },
      { ...AS_MADE, volumeClaimTemplate: { spec: { selector: { matchLabels: {} } } } },
    ]) {
      assert.equal(planned(waiting, wanted), 'none');
      assert.equal(planned(without, wanted), 'none');
    }
  });

  it('may name no class any more: claims of one that does not exist go, others may be of the default', () => {
    const wanted = { size: '1Gi' };
    assert.equal(planned(waiting, wanted), 'remove-set');
    assert.equal(planned(without, wanted), 'none');
    assert.equal(planned(without.claimWarned(1, 'ProvisioningFailed', NO_CLASS), wanted), ALL);
  });

  it('takes no claim that ever got a volume, nor one that somebody made for data', () => {
    const wanted = { ...AS_MADE, storageClassName: 'fast' };
    const bound = anObservedCluster(3).unwritten().recorded(unformed()).withoutSet();
    assert.equal(planned(bound, wanted), 'none');
    assert.equal(planned(bound.unbound(2), wanted), 'data-demo-2');
    const { observed } = without;
    const sourced = observed.claims.map((claim) => ({ ...claim, isNew: false }));
    const plan = planStorageCorrection({ ...observed, claims: sourced }, undefined, undefined);
    assert.deepEqual(plan, { kind: 'none' });
  });

  it('is no matter once there was data, also while a restore replaces it', () => {
    const wanted = { ...AS_MADE, storageClassName: 'fast' };
    assert.equal(planned(anObservedCluster(3).unbound(2), wanted), 'none');
    assert.equal(planned(waiting.recorded({ ...unformed(), generation: 2 }), wanted), 'none');
    assert.equal(planned(waiting.remembering({ clusterID: 'c1' }), wanted), 'none');
  });
});
