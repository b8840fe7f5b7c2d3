import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { claimTemplateOf } from '../../src/resources/claim-template.ts';
import { statefulSet } from '../../src/resources/stateful-set.ts';
import {
  VOLUMES_TO_DELETE_ANNOTATION,
  volumesToDeleteIn,
} from '../../src/resources/volumes-to-delete-annotation.ts';
import { aResolvedSpec, aStatefulSetOptions, FULL_SPEC } from './resolved-spec-fixture.ts';

describe('the StatefulSet', () => {
  it('starts and stops all Pods in parallel, and uses the headless Service', () => {
    const { spec } = statefulSet(aResolvedSpec(), aStatefulSetOptions());
    assert.equal(spec.podManagementPolicy, 'Parallel');
    assert.equal(spec.serviceName, 'demo-peer');
    assert.equal(spec.replicas, 3);
  });

  it('is rolled out by the operator, or by Kubernetes if there is no operator', () => {
    const typeFor = (uid: string | undefined) =>
      statefulSet(aResolvedSpec({}, {}, { uid }), aStatefulSetOptions()).spec.updateStrategy?.type;
    assert.deepEqual([typeFor('its-uid'), typeFor(undefined)], ['OnDelete', 'RollingUpdate']);
  });

  it('retains volumes on scale-down, which might be the last copy, and records which volumes to delete', () => {
    const retentionFor = (spec = FULL_SPEC): unknown =>
      statefulSet(aResolvedSpec(spec), aStatefulSetOptions()).spec.persistentVolumeClaimRetentionPolicy;
    assert.deepEqual(retentionFor({}), { whenDeleted: 'Retain', whenScaled: 'Retain' });
    assert.deepEqual(retentionFor(), { whenDeleted: 'Delete', whenScaled: 'Retain' });
    const { metadata } = statefulSet(aResolvedSpec(), aStatefulSetOptions({ volumesToDelete: [3, 4] }));
    const text = metadata.annotations?.[VOLUMES_TO_DELETE_ANNOTATION];
    assert.deepEqual([text, volumesToDeleteIn(text)], ['3,4', [3, 4]]);
    assert.deepEqual([volumesToDeleteIn(undefined), volumesToDeleteIn('all')], [[], []]);
  });

  it('has no field that the API server does not support', () => {
    const { spec } = statefulSet(aResolvedSpec(FULL_SPEC, { kubernetesMinor: 22 }), aStatefulSetOptions());
    assert.equal('persistentVolumeClaimRetentionPolicy' in spec, false);
  });

  it('repeats its existing PVC templates, because they are immutable', () => {
    const claimTemplates = [{ metadata: { name: 'data' }, spec: {} }];
    const { spec } = statefulSet(
      aResolvedSpec({ storage: { size: '99Gi' } }),
      aStatefulSetOptions({ claimTemplates }),
    );
    assert.equal(spec.volumeClaimTemplates, claimTemplates);
  });

  it('uses an emptyDir instead of PVCs for ephemeral data, with a margin for WAL growth', () => {
    const { spec } = statefulSet(
      aResolvedSpec({ storage: { medium: 'Ephemeral', size: '2Gi' } }),
      aStatefulSetOptions(),
    );
    assert.equal('volumeClaimTemplates' in spec, false);
    assert.equal('persistentVolumeClaimRetentionPolicy' in spec, false);
    assert.deepEqual(
      spec.template.spec.volumes.find(({ name }) => name === 'data'),
      { name: 'data', emptyDir: { sizeLimit: '6144Mi' } },
    );
  });
});

describe('the PVC template', () => {
  it('requests 10Gi of the default class', () => {
    assert.deepEqual(claimTemplateOf(aResolvedSpec())?.spec, {
      accessModes: ['ReadWriteOnce'],
      volumeMode: 'Filesystem',
      storageClassName: undefined,
      resources: { requests: { storage: '10Gi' }, limits: undefined },
    });
  });

  it('uses the configured template, but size and storageClassName take precedence', () => {
    const storage = { ...FULL_SPEC.storage, storageClassName: 'slow' };
    assert.deepEqual(claimTemplateOf(aResolvedSpec({ storage }))?.spec, {
      accessModes: ['ReadWriteOncePod'],
      volumeMode: 'Filesystem',
      selector: { matchLabels: { disk: 'nvme' } },
      storageClassName: 'slow',
      resources: { requests: { storage: '20Gi' }, limits: { storage: '40Gi' } },
    });
  });

  it('does not depend on the etcd version', () => {
    const before = claimTemplateOf(aResolvedSpec({ version: '3.5.35' }));
    assert.deepEqual(claimTemplateOf(aResolvedSpec({ version: '3.6.16' })), before);
    assert.equal(JSON.stringify(before).includes('version":"3'), false);
  });
});
