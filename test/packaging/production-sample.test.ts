/** Checks the production sample without an API server. test/integration/packaging.test.ts applies all samples. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { parseQuantity } from '../../src/api/quantity.ts';
import type { EtcdBackup } from '../../src/api/types/etcd-backup.ts';
import type { EtcdCluster } from '../../src/api/types/etcd-cluster.ts';
import { findViolatedRule } from '../../src/api/validation/rule-definition.ts';
import { KIND_RULES } from '../../src/api/validation/rules-by-resource-kind.ts';
import { runDoctorChecks } from '../../src/plugin/diagnose/doctor-checks.ts';
import { quotaBytesOf } from '../../src/resources/diagnosis/suggested-spec-patches.ts';
import { anExamination } from '../support/examination-fixture.ts';

const SAMPLE = join(import.meta.dirname, '..', '..', 'manifests', 'samples', 'cluster-production.yaml');
const OBJECTS = parseAllDocuments(readFileSync(SAMPLE, 'utf8')).map((document) => document.toJS());
const CLUSTER: EtcdCluster = OBJECTS.find(({ kind }) => kind === 'EtcdCluster');
const BACKUP: EtcdBackup = OBJECTS.find(({ kind }) => kind === 'EtcdBackup');

describe('the production sample', () => {
  it('satisfies all validation rules', () => {
    assert.equal(findViolatedRule(KIND_RULES.EtcdCluster.rules, CLUSTER)?.message, undefined);
    assert.equal(findViolatedRule(KIND_RULES.EtcdBackup.rules, BACKUP)?.message, undefined);
  });

  it('enables TLS, authentication and the NetworkPolicy', () => {
    assert.partialDeepStrictEqual(CLUSTER.spec.security, {
      tls: { enabled: true },
      auth: { enabled: true },
      networkPolicy: true,
    });
  });

  it('has a continuous backup schedule with retention and a restore test', () => {
    assert.equal(BACKUP.spec.clusterName, CLUSTER.metadata.name);
    for (const field of ['schedule', 'continuous', 'retentionPolicy', 'drill'] as const) {
      assert.notEqual(BACKUP.spec[field], undefined, field);
    }
  });

  it('passes the memory check of `kubectl etcd doctor` even if the database reaches its quota', () => {
    const { spec } = CLUSTER;
    const dbSizeBytes = quotaBytesOf(spec);
    assert.equal(
      dbSizeBytes,
      parseQuantity(spec.etcd?.quotaBackendBytes ?? ''),
      'the volume holds the quota',
    );
    const examination = anExamination({ spec, status: { members: [{ name: 'demo-0', dbSizeBytes }] } });
    const findings = runDoctorChecks(examination, { program: 'kubectl etcd', kubectl: 'kubectl' });
    assert.equal(findings.find(({ about }) => about === 'memory')?.verdict, 'good');
  });
});
