import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ETCD_BACKUP_SCHEMA } from '../../../src/api/generated/etcd-backup-schema.ts';
import { ETCD_CLUSTER_SCHEMA } from '../../../src/api/generated/etcd-cluster-schema.ts';
import { ETCD_RESTORE_SCHEMA } from '../../../src/api/generated/etcd-restore-schema.ts';
import type { KindName } from '../../../src/api/validation/rules-by-resource-kind.ts';
import {
  findSchemaFault,
  type ObjectSchema,
  pickValidFields,
} from '../../../src/api/validation/validate-against-crd-schema.ts';
import fc from '../../support/fast-check.ts';
import { anyOf, installedSchema } from '../../support/schema-arbitrary.ts';
import { withAnyPart } from '../../support/wrong-types.ts';
import { BACKUP_CASES } from '../backup-cases.ts';
import { CLUSTER_CASES } from '../cluster-cases.ts';
import { RESTORE_CASES } from '../restore-cases.ts';
import { TYPE_CASES } from '../type-cases.ts';

const SCHEMAS: Readonly<Record<KindName, ObjectSchema>> = {
  EtcdCluster: ETCD_CLUSTER_SCHEMA,
  EtcdBackup: ETCD_BACKUP_SCHEMA,
  EtcdRestore: ETCD_RESTORE_SCHEMA,
};
const CASES = { EtcdCluster: CLUSTER_CASES, EtcdBackup: BACKUP_CASES, EtcdRestore: RESTORE_CASES };
const PLURALS = { EtcdCluster: 'etcdclusters', EtcdBackup: 'etcdbackups', EtcdRestore: 'etcdrestores' };
const KINDS = ['EtcdCluster', 'EtcdBackup', 'EtcdRestore'] as const;

describe('schema validation', () => {
  for (const { kind, spec, field, message } of TYPE_CASES) {
    it(`of ${kind} rejects ${JSON.stringify(spec)}, and reports the field and the reason`, () => {
      assert.deepEqual(findSchemaFault(SCHEMAS[kind], spec, 'spec'), { field, message });
    });
  }

  for (const kind of KINDS) {
    it(`of ${kind} accepts every object in the rule cases`, () => {
      for (const { title, object } of CASES[kind]) {
        assert.equal(findSchemaFault(SCHEMAS[kind], object.spec, 'spec'), undefined, title);
      }
    });

    for (const part of ['spec', 'status'] as const) {
      it(`of ${kind} accepts every ${part} that the CRD accepts`, () => {
        const schema = installedSchema(PLURALS[kind]).properties?.[part] ?? {};
        fc.assert(
          fc.property(anyOf(schema), (value) => {
            assert.equal(findSchemaFault(SCHEMAS[kind], value, part), undefined);
          }),
        );
      });

      it(`of ${kind} keeps the valid fields of any ${part}, and reports an invalid field`, () => {
        const schema = installedSchema(PLURALS[kind]).properties?.[part] ?? {};
        fc.assert(
          fc.property(withAnyPart(anyOf(schema)), (value) => {
            const { fields, fault } = pickValidFields(SCHEMAS[kind], part, value);
            const remaining = findSchemaFault(SCHEMAS[kind], fields, part);
            assert.ok(remaining === undefined || remaining.message === 'is missing');
            assert.ok(fault !== undefined || JSON.stringify(fields) === JSON.stringify(value));
          }),
        );
      });
    }
  }

  it('treats null as a value of the wrong type', () => {
    assert.deepEqual(findSchemaFault(ETCD_CLUSTER_SCHEMA, { podTemplate: null }, 'spec'), {
      field: 'spec.podTemplate',
      message: 'must be an object, but is null',
    });
  });

  it('never mistakes a key for a schema path', () => {
    const odd = { 'storage.size': true, 'size[]': {}, ['__proto__']: null, 'podTemplate.env[]': 1 };
    assert.equal(findSchemaFault(ETCD_CLUSTER_SCHEMA, odd, 'spec'), undefined);
  });

  it('does not inspect pass-through structures, however deeply they are nested', () => {
    const affinity = JSON.parse(`{"a":${'['.repeat(50_000)}${']'.repeat(50_000)}}`);
    assert.equal(findSchemaFault(ETCD_CLUSTER_SCHEMA, { podTemplate: { affinity } }, 'spec'), undefined);
  });

  it('never reports a string value, and truncates long keys', () => {
    const key = 'k'.repeat(1_000);
    const fault = findSchemaFault(
      ETCD_CLUSTER_SCHEMA,
      { etcd: { extraArgs: { [key]: ['hunter2'] } } },
      'spec',
    );
    assert.ok(fault !== undefined && fault.field.length < 100);
    assert.doesNotMatch(JSON.stringify(fault), /hunter2/);
  });
});
