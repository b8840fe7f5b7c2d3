import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AzureStore } from '../../../src/api/types/backup-store.ts';
import type { EtcdBackupSpec } from '../../../src/api/types/etcd-backup.ts';
import { chooseBackup } from '../../../src/operator/restore/restore-request.ts';
import { backupCronJob } from '../../../src/resources/backup/backup-job.ts';
import { parseBackupJobConfig } from '../../../src/resources/backup/backup-job-config.ts';
import { validateJobPodTemplate } from '../../../src/resources/backup/job-pod-settings.ts';
import { oneOffBackupSpec } from '../../../src/resources/backup/one-off-backup.ts';
import type { ResolvedBackup } from '../../../src/resources/backup/resolved-backup-spec.ts';
import { runNameOf } from '../../../src/resources/backup/run-name.ts';
import {
  archiveDeployment,
  checkJob,
  drillCronJob,
  drillNameOf,
} from '../../../src/resources/backup/schedule-workloads.ts';
import { selectorLabelsOf } from '../../../src/resources/labels.ts';
import { aResolvedBackup } from './resolved-backup-fixture.ts';

type Template = {
  metadata: { labels: Record<string, string>; annotations?: Record<string, string> };
  spec: Record<string, unknown>;
};

/** Returns the Pod templates of the backup, the archive, the restore test and the store check of a schedule. */
function podsOf(
  spec: Partial<EtcdBackupSpec>,
  cluster: Partial<ResolvedBackup['cluster']> = {},
): readonly Template[] {
  const base = aResolvedBackup(spec);
  const resolved = { ...base, cluster: { ...base.cluster, ...cluster } };
  return [
    backupCronJob(resolved, '@daily').spec.jobTemplate.spec?.template,
    archiveDeployment(resolved).spec.template,
    drillCronJob(resolved, '@weekly').spec.jobTemplate.spec?.template,
    checkJob(resolved).spec.template,
  ] as Template[];
}

const mainOf = ({ spec }: Template) => Object(spec['containers'])[0];

describe('the Pods of Jobs', () => {
  it('match no member selector, and inherit only service mesh labels and annotations', () => {
    const metadata = {
      labels: { app: 'shop-etcd', 'sidecar.istio.io/inject': 'false' },
      annotations: { 'linkerd.io/inject': 'disabled', note: 'x' },
    };
    for (const pod of podsOf({}, { podTemplate: { metadata } })) {
      const ofMembers = Object.entries({ ...selectorLabelsOf('demo'), app: 'shop-etcd' });
      assert.deepEqual(
        ofMembers.filter(([name, value]) => pod.metadata.labels[name] === value),
        [],
      );
      assert.equal(pod.metadata.labels['sidecar.istio.io/inject'], 'false');
      assert.deepEqual(pod.metadata.annotations, {
        'kubectl.kubernetes.io/default-container': pod.metadata.labels['app.kubernetes.io/component'],
        'linkerd.io/inject': 'disabled',
      });
    }
  });

  it('apply the node affinity of the members, then the cluster’s template, then their own template', () => {
    const affinity = { nodeAffinity: { a: 1 }, podAntiAffinity: { b: 2 } };
    const jobPodTemplate = {
      metadata: { labels: { team: 'cluster', egress: 'yes' } },
      nodeSelector: { pool: 'jobs' },
    };
    for (const { metadata, spec } of podsOf(
      { podTemplate: { metadata: { labels: { team: 'own' } } } },
      { podTemplate: { affinity, nodeSelector: { disk: 'fast' } }, jobPodTemplate },
    )) {
      assert.partialDeepStrictEqual(metadata.labels, { team: 'own', egress: 'yes' });
      assert.deepEqual(
        [spec['affinity'], spec['nodeSelector']],
        [{ nodeAffinity: { a: 1 } }, { pool: 'jobs' }],
      );
    }
  });

  it('merge the container `job` into every task, and a named container into only its task', () => {
    const containers = [
      { name: 'job', env: [{ name: 'A', value: '1' }] },
      { name: 'archive', workingDir: '/tmp' },
    ];
    const pods = podsOf({ podTemplate: { spec: { containers } } });
    assert.deepEqual(
      pods.map((pod) => [mainOf(pod).name, mainOf(pod).env[0].name, mainOf(pod).workingDir]),
      [
        ['backup', 'A', undefined],
        ['archive', 'A', '/tmp'],
        ['drill', 'A', undefined],
        ['check', 'A', undefined],
      ],
    );
  });

  it('reject a template that would break them', () => {
    const specs = [
      { restartPolicy: 'Always' },
      { serviceAccountName: 'other' },
      { shareProcessNamespace: false },
      { containers: [{ name: 'job', command: ['true'] }] },
      { containers: [{ name: 'drill', $patch: 'delete' }] },
      { volumes: [{}] },
    ];
    for (const template of [
      ...specs.map((spec) => ({ spec })),
      { metadata: { labels: { 'app.kubernetes.io/name': 'x' } } },
    ]) {
      assert.match(
        validateJobPodTemplate('podTemplate', template) ?? '',
        /^podTemplate\.\S+ cannot /,
        JSON.stringify(template),
      );
    }
    assert.equal(
      validateJobPodTemplate('podTemplate', { spec: { containers: [{ name: 'proxy', image: 'proxy' }] } }),
      undefined,
    );
  });

  it("get Azure's label if they use the identity of the Pod, and only then", () => {
    const labelsOf = (azure: AzureStore) =>
      podsOf({ storageType: 'Azure', azure, local: undefined as never }).map(
        ({ metadata }) => metadata.labels['azure.workload.identity/use'],
      );
    assert.deepEqual(new Set(labelsOf({ account: 'a', container: 'c' })), new Set(['true']));
    assert.deepEqual(
      new Set(labelsOf({ account: 'a', container: 'c', credentialsSecret: { name: 's' } })),
      new Set([undefined]),
    );
  });

  it("get the user's text unchanged, although the kubelet expands variables", () => {
    const [pod = assert.fail()] = podsOf({ local: { claimName: 'b', path: '$$(HOME)' } });
    const { value } = mainOf(pod).env[0];
    assert.ok(!value.includes('$'));
    assert.partialDeepStrictEqual(parseBackupJobConfig(value).store, { local: { path: '$$(HOME)' } });
  });
});

describe('the CronJobs of a schedule', () => {
  it('have only the fields that each Kubernetes version supports', () => {
    const specOn = (kubernetesMinor: number) => {
      const resolved = aResolvedBackup({ timeZone: 'Asia/Tokyo' });
      const { schedule, timeZone, jobTemplate } = backupCronJob(
        { ...resolved, settings: { ...resolved.settings, kubernetesMinor } },
        '0 2 * * 7',
      ).spec;
      return [schedule, timeZone, jobTemplate.spec?.podFailurePolicy !== undefined];
    };
    assert.deepEqual([24, 25, 26].map(specOn), [
      ['CRON_TZ=Asia/Tokyo 0 2 * * 0', undefined, false],
      ['0 2 * * 0', 'Asia/Tokyo', false],
      ['0 2 * * 0', 'Asia/Tokyo', true],
    ]);
  });

  it('have names that fit, and that differ for long schedule names', () => {
    const names = ['a', 'b'].flatMap((end) => [
      drillNameOf({ name: end.padStart(52, 'n') }),
      runNameOf(`${end.padStart(52, 'n')}-29381220`),
    ]);
    assert.deepEqual([new Set(names).size, Math.max(...names.map(({ length }) => length))], [4, 52]);
  });

  it('pass their cloud identity on to restores and safety backups', () => {
    const { backup } = aResolvedBackup({
      storageType: 'S3',
      s3: { bucket: 'b' },
      local: undefined as never,
      resources: {},
    });
    const restored = chooseBackup({ clusterName: 'demo', backupName: 'nightly' }, { ...backup, status: {} });
    assert.deepEqual(Object(restored).inherited, { serviceAccountName: 'nightly-backup' });
    assert.partialDeepStrictEqual(oneOffBackupSpec(backup, 'demo'), {
      serviceAccountName: 'nightly-backup',
      resources: {},
    });
  });
});
