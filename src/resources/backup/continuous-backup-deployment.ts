import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { AppliedObject } from '../applied-object-types.ts';
import { backupPod } from './backup-job.ts';
import { ARCHIVE_PORT } from './backup-job-config.ts';
import { podOf } from './job-pod.ts';
import { backupLabels, backupMetadata, isPaused, type ResolvedBackup } from './resolved-backup-spec.ts';

type Deployment = AppliedObject & {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'Deployment';
  readonly spec: {
    readonly replicas: number;
    readonly strategy: { readonly type: 'Recreate' };
    readonly selector: { readonly matchLabels: Readonly<Record<string, string>> };
    readonly template: PassThrough;
  };
};

/** Requires three consecutive failures, so that a briefly overloaded node does not cause a restart. */
const LIVENESS = {
  httpGet: { path: '/livez', port: ARCHIVE_PORT },
  periodSeconds: 20,
  timeoutSeconds: 5,
  failureThreshold: 3,
} as const;

/** Returns the name of the continuous backup Deployment of a schedule. */
export function archiveNameOf(backup: { readonly name: string }): string {
  return `${backup.name}-archive`;
}

/** Builds the continuous backup Deployment, which stores all changes since the last backup of a schedule. */
export function archiveDeployment(resolved: ResolvedBackup): Deployment {
  const metadata = backupMetadata(resolved);
  const name = archiveNameOf(resolved.backup);
  const labels = {
    ...backupLabels(resolved),
    'app.kubernetes.io/component': 'archive',
    'app.kubernetes.io/instance': name,
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { ...metadata, name, labels },
    spec: {
      replicas: isPaused(resolved) ? 0 : 1,
      // Two Pods would be harmless, but a volume might allow only one at a time. etcd retains the changes made in
      // between.
      strategy: { type: 'Recreate' },
      selector: {
        matchLabels: { 'app.kubernetes.io/component': 'archive', 'app.kubernetes.io/instance': name },
      },
      template: podOf(
        {
          ...backupPod(resolved, 'archive'),
          ports: [{ name: 'metrics', containerPort: ARCHIVE_PORT, protocol: 'TCP' }],
          livenessProbe: LIVENESS,
        },
        'Always',
      ),
    },
  };
}
