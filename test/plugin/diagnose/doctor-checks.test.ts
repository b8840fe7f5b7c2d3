import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type DoctorFinding, runDoctorChecks } from '../../../src/plugin/diagnose/doctor-checks.ts';
import { readBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { aCondition, anExamination, anInspectedPod, NOW_MS } from '../../support/examination-fixture.ts';

const PROGRAMS = { program: 'kubectl etcd', kubectl: 'kubectl' };
const GIB = 1024 ** 3;

function finding(about: string, parts: Parameters<typeof anExamination>[0]): DoctorFinding | undefined {
  return runDoctorChecks(anExamination(parts), PROGRAMS).find((each) => each.about === about);
}

function complaints(error: string, atMs = NOW_MS - 1_000) {
  return Array.from({ length: 3 }, () => ({ member: 'demo-1', atMs, message: 'peer', error }));
}

describe('doctor', () => {
  it('suggests a command for every finding that is not good, and only for those', () => {
    const found = runDoctorChecks(anExamination({ pods: [anInspectedPod(0)], storageClasses: [] }), PROGRAMS);
    assert.ok(found.length >= 13);
    assert.ok(found.every(({ verdict, remedy }) => (verdict === 'good') === (remedy === null)));
  });

  const cases: Readonly<Record<string, readonly [string, Parameters<typeof anExamination>[0], string]>> = {
    'a lost majority': ['quorum', { pods: [anInspectedPod(0)] }, 'bad'],
    'a majority on lost nodes whose Pods are still marked ready': [
      'quorum',
      { status: { conditions: [aCondition('QuorumLost', 'True', 'NoLeader')] } },
      'bad',
    ],
    'a quorum that tolerates no further failure': [
      'quorum',
      { pods: [anInspectedPod(0), anInspectedPod(1)] },
      'warning',
    ],
    'names that do not resolve': [
      'DNS',
      { complaints: complaints('lookup demo-2: no such host') },
      'warning',
    ],
    'blocked ports': ['ports', { complaints: complaints('dial tcp: i/o timeout') }, 'warning'],
    'clock drift': ['clock', { complaints: complaints('clock drift') }, 'warning'],
    'a database that is nearly full': [
      'space',
      { status: { members: [{ name: 'demo-0', dbSizeBytes: 1.9 * GIB }] } },
      'warning',
    ],
    'a missing StorageClass': ['StorageClass', { spec: { storage: { storageClassName: 'x' } } }, 'bad'],
    'denied ingress': [
      'policies',
      { policies: [{ metadata: { name: 'deny', namespace: 'prod' }, spec: { policyTypes: ['Ingress'] } }] },
      'bad',
    ],
    'denied egress': [
      'policies',
      { policies: [{ metadata: { name: 'deny', namespace: 'prod' }, spec: { policyTypes: ['Egress'] } }] },
      'bad',
    ],
    'unreadable NetworkPolicies': ['policies', { policies: undefined }, 'unknown'],
    'an unreadable log': ['ports', { unreadLogs: ['demo-1'] }, 'unknown'],
    'unreadable Pods': ['quorum', { pods: undefined }, 'unknown'],
    'unreadable Nodes': ['placement', { nodes: undefined }, 'unknown'],
    'unreadable EtcdBackups': ['Secrets', { unseen: ['etcdbackups: forbidden'] }, 'unknown'],
    'no report of a database': ['space', { status: { members: [] } }, 'unknown'],
    'a late backup': [
      'backups',
      { status: { conditions: [aCondition('BackupReady', 'False', 'BackupLate')] } },
      'bad',
    ],
    'missing certificates': [
      'TLS',
      { status: { conditions: [aCondition('TLSReady', 'False', 'SecretMissing')] } },
      'bad',
    ],
  };
  for (const [what, [about, parts, verdict]] of Object.entries(cases)) {
    it(`finds ${what}`, () => {
      assert.equal(finding(about, parts)?.verdict, verdict);
      assert.notEqual(finding(about, {})?.verdict, verdict);
    });
  }

  it('lists the Secrets that the backups do not hold', () => {
    const spec = { security: { tls: {}, auth: { enabled: true } } };
    const backupsWith = (secrets: readonly string[]) => [
      readBackup({
        metadata: { name: 'nightly', uid: 'u', resourceVersion: '1' },
        spec: {
          clusterName: 'demo',
          schedule: '@daily',
          storageType: 'S3',
          s3: { bucket: 'far', credentialsSecret: { name: 's3' } },
          encryption: { keySecret: { name: 'key' } },
        },
        status: { storedSpec: { secrets } },
      }),
    ];
    const exposed = finding('Secrets', { spec, backups: backupsWith([]) });
    assert.match(`${exposed?.verdict} ${exposed?.message}`, /^warning .*: s3, key, demo-ca, demo-root$/);
    assert.match(exposed?.remedy ?? '', /patch etcdbackup nightly .*"includeSecrets":true/);
    const covered = finding('Secrets', { spec, backups: backupsWith(['demo-ca', 'demo-root']) });
    assert.match(`${covered?.verdict} ${covered?.message}`, /^good .*: s3, key$/);
  });

  it('finds a database that outgrows the memory limit, and suggests a sufficient limit', () => {
    for (const gibibytes of [0.8, 1, 7]) {
      const status = { members: [{ name: 'demo-0', dbSizeBytes: gibibytes * GIB }] };
      const found = finding('memory', { status });
      assert.equal(found?.verdict, 'warning');
      const { spec } = JSON.parse(found.remedy?.split("'")[1] ?? '');
      assert.equal(finding('memory', { status, spec })?.verdict, 'good');
    }
  });

  it('fails after an OOM kill, whatever the size of the database', () => {
    const status = { members: [{ name: 'demo-0', dbSizeBytes: 1, lastOOMKillTime: '2026-01-02T03:04:05Z' }] };
    const found = finding('memory', { status });
    assert.equal(found?.verdict, 'bad');
    assert.match(found.remedy ?? '', /patch .*memory/);
  });

  it('does not warn if the database fits in memory, or there is no limit', () => {
    const statusOf = (gibibytes: number) => ({ members: [{ name: 'demo-0', dbSizeBytes: gibibytes * GIB }] });
    assert.equal(finding('memory', { status: statusOf(0.79) })?.verdict, 'good');
    const unlimited = { resources: { requests: { memory: '1Gi' } } };
    assert.equal(finding('memory', { status: statusOf(7), spec: unlimited })?.verdict, 'good');
  });

  it('ignores connection errors from the time when members were starting', () => {
    const pods = [anInspectedPod(0, { readySinceMs: NOW_MS - 20_000 })];
    const early = complaints('connection refused', NOW_MS - 30_000);
    assert.equal(finding('ports', { pods, complaints: early })?.verdict, 'good');
  });
});
