import type { EtcdBackupSpec } from '../../../src/api/types/etcd-backup.ts';
import type { ResolvedBackup } from '../../../src/resources/backup/resolved-backup-spec.ts';
import { versionOf } from '../../support/render-input-fixture.ts';
import { someSettings } from '../resolved-spec-fixture.ts';

const SPEC: EtcdBackupSpec = {
  clusterName: 'demo',
  storageType: 'Local',
  local: { claimName: 'backups' },
  schedule: '0 2 * * *',
  continuous: { maxLag: '30s' },
};

/** Returns a resolved schedule named `nightly`, with continuous backup. */
export function aResolvedBackup(spec: Partial<EtcdBackupSpec> = {}): ResolvedBackup {
  return {
    backup: { name: 'nightly', namespace: 'team', uid: 'uid-b', generation: 1, spec: { ...SPEC, ...spec } },
    cluster: {
      name: 'demo',
      uid: 'uid-c',
      generation: 1,
      version: versionOf('3.6.16'),
      tls: { client: 'plain', peer: 'plain' },
      podTemplate: undefined,
      image: 'quay.io/coreos/etcd:v3.6.16',
      volumeSize: '10Gi',
      storageClassName: undefined,
    },
    settings: someSettings(),
  };
}
