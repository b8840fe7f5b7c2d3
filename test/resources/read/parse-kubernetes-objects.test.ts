import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { parseFormationData } from '../../../src/model/formation-config-map.ts';
import { readStoredState } from '../../../src/model/restore/config-map-state.ts';
import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../../../src/resources/claim-template.ts';
import {
  readClaim,
  readPod,
  readRecord,
  readStatefulSet,
} from '../../../src/resources/read/parse-kubernetes-objects.ts';
import { PLAIN } from '../../../src/resources/tls-mode.ts';
import fc from '../../support/fast-check.ts';
import { formed } from '../../support/member-view-fixture.ts';
import { version } from '../../support/observed-objects-fixture.ts';

const PARTS = { cluster: 'demo', claims: 'data-demo', etcdContainer: 'etcd' };

describe('readStatefulSet', () => {
  const set = {
    metadata: { name: 'demo', uid: 'set-1', generation: 3 },
    spec: {
      replicas: 3,
      template: {
        metadata: { labels: { 'app.kubernetes.io/version': '3.6.16' } },
        spec: { containers: [{ name: 'proxy' }, { name: 'etcd', image: 'etcd:ours' }] },
      },
    },
    status: { observedGeneration: 3, updateRevision: 'demo-7f' },
  };

  it('keeps the fields that planners use', () => {
    assert.deepEqual(readStatefulSet(set), {
      name: 'demo',
      uid: 'set-1',
      replicas: 3,
      updateRevision: 'demo-7f',
      templateVersion: version('3.6.16'),
      templateImage: 'etcd:ours',
      tls: PLAIN,
      deleting: false,
      volumesToDelete: [],
    });
  });

  it('has no revision until the controller has observed the StatefulSet', () => {
    const edited = { ...set, metadata: { ...set.metadata, generation: 4 } };
    assert.equal(readStatefulSet(edited)?.updateRevision, null);
    assert.equal(readStatefulSet({ ...set, status: undefined })?.updateRevision, null);
  });

  it('uses the Kubernetes default size and no version if neither is set', () => {
    const bare = readStatefulSet({ metadata: { name: 'demo', uid: 'set-1' }, spec: {} });
    assert.deepEqual([bare?.replicas, bare?.templateVersion, bare?.updateRevision], [1, undefined, null]);
  });

  it('ignores other objects', () => {
    assert.equal(readStatefulSet({ metadata: { name: 'demo' } }), undefined);
  });
});

describe('readClaim', () => {
  const claim = {
    metadata: { name: 'data-demo-2', uid: 'claim-2', creationTimestamp: '2026-01-02T03:04:05Z' },
    spec: { resources: { requests: { storage: '1Gi' } } },
    status: { capacity: { storage: '2Gi' } },
  };

  it('keeps the fields that planners use', () => {
    assert.deepEqual(readClaim(claim, PARTS), {
      name: 'data-demo-2',
      ordinal: 2,
      uid: 'claim-2',
      deleting: false,
      createdAtMs: Date.parse('2026-01-02T03:04:05Z'),
      isNew: true,
      hasVolume: true,
      isPrunable: true,
      requestedBytes: 1024 ** 3,
      capacityBytes: 2 * 1024 ** 3,
    });
  });

  it('does not mark a PVC with the Argo CD annotations as prunable', () => {
    const metadata = { ...claim.metadata, annotations: ARGO_CD_NO_PRUNE_ANNOTATIONS };
    assert.equal(readClaim({ ...claim, metadata }, PARTS)?.isPrunable, undefined);
  });

  it('marks a PVC as new only if its volume is provisioned without a data source', () => {
    const isNew = (spec: object, annotations: Readonly<Record<string, string>> = {}) =>
      readClaim({ metadata: { ...claim.metadata, annotations }, spec }, PARTS)?.isNew;
    const created = { 'volume.kubernetes.io/storage-provisioner': 'csi.example' };
    assert.equal(isNew({ volumeName: 'pv-1' }, created), true);
    assert.equal(isNew({ volumeName: 'pv-1' }), false, 'the volume already existed');
    assert.equal(isNew({ dataSource: { kind: 'VolumeSnapshot', name: 's' } }, created), false);
    assert.equal(isNew({ dataSourceRef: { kind: 'VolumeSnapshot', name: 's' } }), false);
  });

  it('keeps the spec until a volume name or capacity shows that the PVC is bound', () => {
    const pending = { storageClassName: 'standrad', accessModes: ['ReadWriteOnce'] };
    const read = (spec: object, status: object = {}) =>
      readClaim({ metadata: claim.metadata, spec, status }, PARTS);
    assert.partialDeepStrictEqual(read(pending, { phase: 'Pending' }), {
      hasVolume: false,
      pendingSpec: pending,
    });
    assert.equal(read({ ...pending, volumeName: 'pv-1' })?.hasVolume, true);
    assert.equal(read(pending, { capacity: { storage: '1Gi' } })?.hasVolume, true);
    assert.equal(read({ ...pending, volumeName: 'pv-1' })?.pendingSpec, undefined);
  });

  it('does not guess sizes', () => {
    const bare = readClaim(
      { metadata: { name: 'data-demo-0', uid: 'claim-0', deletionTimestamp: 'now' } },
      PARTS,
    );
    assert.deepEqual(
      [bare?.requestedBytes, bare?.capacityBytes, bare?.deleting],
      [undefined, undefined, true],
    );
  });

  it('ignores PVCs of other StatefulSets, and other objects', () => {
    assert.equal(readClaim({ ...claim, metadata: { name: 'data-other-0', uid: 'x' } }, PARTS), undefined);
    assert.equal(readClaim('claim', PARTS), undefined);
  });
});

describe('readRecord', () => {
  const configMap = { metadata: { resourceVersion: '7' }, data: { record: formatFormationRecord(formed()) } };

  it('returns the record that the agents wrote', () => {
    assert.deepEqual(readRecord(configMap), { kind: 'present', record: formed(), resourceVersion: '7' });
  });

  it('agrees with the agents and the restore controller about an invalid entry', () => {
    for (const key of ['record', 'restore', 'return', 'hold', 'adoption', 'migration', 'restores']) {
      const data = { ...configMap.data, [key]: '{broken' };
      const stored = readStoredState(data);
      assert.ok('invalid' in stored && stored.invalid.includes(`"${key}"`), key);
      const valid = key === 'record' || key === 'migration' ? {} : { valid: { record: formed() } };
      assert.deepEqual(readRecord({ ...configMap, data }), {
        kind: 'unreadable',
        why: stored.invalid,
        ...valid,
      });
      assert.equal('invalid' in parseFormationData(data), key !== 'restores', 'agents do not read restores');
    }
  });

  it('reports the record as absent only if the ConfigMap does not exist', () => {
    assert.deepEqual(readRecord(undefined), { kind: 'absent' });
    const whyUnreadable = (object: unknown): string => {
      const record = readRecord(object);
      assert.ok(record.kind === 'unreadable');
      return record.why;
    };
    assert.match(whyUnreadable({ ...configMap, data: {} }), /"record"/);
    assert.match(whyUnreadable({ ...configMap, data: { record: '{' } }), /JSON/);
    assert.match(whyUnreadable({}), /ConfigMap/);
  });
});

describe('any JSON from the API server', () => {
  it('is read without throwing', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), (status, spec) => {
        const object = { metadata: { name: 'demo-0', uid: 'u', resourceVersion: '1' }, spec, status };
        readPod(object, PARTS);
        readStatefulSet(object);
        readClaim({ ...object, metadata: { name: 'data-demo-0', uid: 'u' } }, PARTS);
        readRecord({ ...object, data: spec });
      }),
    );
  });
});
