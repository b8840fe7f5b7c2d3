import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { AppliedObject } from '../applied-object.ts';
import { backupLabels, backupMetadata, isPaused, type ResolvedBackup } from './backup-blueprint.ts';
import { backupPod } from './backup-job.ts';
import { ARCHIVE_PORT } from './backup-order.ts';
import { podOf } from './job-pod.ts';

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

/** Three in a row, so that a node which is busy for a moment restarts nothing. */
const LIVENESS = {
  httpGet: { path: '/livez', port: ARCHIVE_PORT },
  periodSeconds: 20,
  timeoutSeconds: 5,
  failureThreshold: 3,
} as const;

/** Name of the Deployment that stores the changes between the backups of a schedule. */
export function archiveNameOf(backup: { readonly name: string }): string {
  return `${backup.name}-archive`;
}

/** What stores all changes since the last backup of a schedule. */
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
      // Two would do no harm, but a volume may take only one at a time; etcd keeps what comes meanwhile.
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
