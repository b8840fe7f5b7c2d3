import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { backupCronJob } from '../../../src/resources/backup/backup-job.ts';
import {
  BACKUP_CONFIG_VARIABLE,
  parseBackupJobConfig,
} from '../../../src/resources/backup/backup-job-config.ts';
import { archiveDeployment } from '../../../src/resources/backup/schedule-workloads.ts';
import { aResolvedBackup } from './resolved-backup-fixture.ts';

type Pod = {
  readonly metadata: { readonly labels: Readonly<Record<string, string>> };
  readonly spec: {
    readonly restartPolicy: string;
    readonly containers: readonly [
      { readonly command: readonly string[]; readonly env: readonly { name: string; value?: string }[] },
    ];
  };
};

function podOf(template: unknown): Pod {
  return template as Pod;
}

function jobConfigIn({ spec: { containers } }: Pod) {
  return parseBackupJobConfig(
    containers[0].env.find(({ name }) => name === BACKUP_CONFIG_VARIABLE)?.value ?? '',
  );
}

describe('the continuous backup Deployment', () => {
  it('selects its own Pod, and not those of the schedule’s Jobs', () => {
    const { spec } = archiveDeployment(aResolvedBackup());
    const { metadata } = podOf(spec.template);
    const job = podOf(backupCronJob(aResolvedBackup(), '0 2 * * *').spec.jobTemplate.spec?.template);
    const selects = (labels: Readonly<Record<string, string>>): boolean =>
      Object.entries(spec.selector.matchLabels ?? {}).every(([name, value]) => labels[name] === value);
    assert.deepEqual([selects(metadata.labels), selects(job.metadata.labels)], [true, false]);
  });

  it('always restarts, and is configured with the maximum lag', () => {
    const pod = podOf(archiveDeployment(aResolvedBackup()).spec.template);
    assert.equal(pod.spec.restartPolicy, 'Always');
    assert.equal(pod.spec.containers[0].command.at(-1), 'archive');
    assert.equal(jobConfigIn(pod).schedule?.maxLagMs, 30_000);
    assert.equal(
      jobConfigIn(podOf(archiveDeployment(aResolvedBackup({ continuous: {} })).spec.template)).schedule
        ?.maxLagMs,
      10_000,
    );
  });

  it('is scaled to zero while its schedule is suspended', () => {
    assert.equal(archiveDeployment(aResolvedBackup()).spec.replicas, 1);
    assert.equal(archiveDeployment(aResolvedBackup({ suspend: true })).spec.replicas, 0);
  });

  it('is not enabled in the one-time backups that the schedule creates', () => {
    const job = podOf(backupCronJob(aResolvedBackup(), '0 2 * * *').spec.jobTemplate.spec?.template);
    assert.deepEqual(jobConfigIn(job).schedule?.runSpec, {
      clusterName: 'demo',
      storageType: 'Local',
      local: { claimName: 'backups' },
    });
  });
});
