import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readEtcdLogWarnings } from '../../../src/plugin/inspect/observe-cluster.ts';
import { supportBundle } from '../../../src/plugin/output/support-bundle.ts';
import { readRestore } from '../../../src/resources/read/parse-restore-resource.ts';
import { anExamination } from '../../support/examination-fixture.ts';

const PLANTED = 'planted-secret';

test('a support bundle omits secrets that users put in free-form fields', () => {
  const env = [{ name: 'TOKEN', value: PLANTED }];
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': PLANTED };
  const container = { name: 'proxy', env, args: [`--password=${PLANTED}`], command: [PLANTED] };
  const podTemplate = { env, metadata: { annotations }, spec: { containers: [container] } };
  const log = JSON.stringify({ level: 'warn', ts: '2026-03-01T12:00:00Z', msg: 'slow', request: PLANTED });
  const seen = anExamination({
    spec: { podTemplate, clientService: { annotations } },
    restores: [
      readRestore({
        metadata: { name: 'failover', uid: 'u', resourceVersion: '1' },
        spec: { clusterName: 'demo', backupName: 'nightly' },
        status: { backup: { clusterSpec: { podTemplate }, encryptedSecrets: PLANTED } },
      }),
    ],
    complaints: readEtcdLogWarnings('demo-0', log),
  });
  const cluster = { ...seen.cluster, metadata: { ...seen.cluster.metadata, annotations } };
  const programs = { program: 'kubectl etcd', kubectl: 'kubectl' };
  const text = JSON.stringify(supportBundle({ ...seen, cluster }, programs));
  assert.ok(!text.includes(PLANTED));
  assert.ok(
    text.includes('TOKEN') && text.includes('"slow"') && text.includes('"proxy"'),
    'the other data is included',
  );
});
