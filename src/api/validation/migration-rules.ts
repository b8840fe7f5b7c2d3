/** Validation rules for a live migration. */

import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { MigrationSpec } from '../types/migration.ts';
import { celHas, celMatches } from './cel.ts';
import type { Rule, Transition } from './rule-definition.ts';
import { ruleFactoryFor } from './rule-definition.ts';
import { isPeerTlsOn } from './security-rules.ts';

const ENDPOINT = /^https?:\/\/([-A-Za-z0-9._]+|\[[0-9A-Fa-f:.]+\]):[0-9]{1,5}$/;

const migrationRule = ruleFactoryFor<EtcdClusterSpec, MigrationSpec>(
  'spec.migration',
  ({ migration }) => migration,
);

export const MIGRATION_RULES: readonly Rule<EtcdClusterSpec>[] = [
  migrationRule({
    name: 'endpoints-are-urls',
    cel: `self.endpoints.all(url, ${celMatches('url', ENDPOINT)})`,
    isSatisfied: ({ endpoints }) => endpoints.every((url) => ENDPOINT.test(url)),
    message:
      'migration.endpoints must contain URLs with a scheme and a port and without a path, such as http://etcd.shop.svc:2379: correct the invalid entries',
  }),
  migrationRule({
    name: 'backup-or-no-backup',
    cel: '!has(self.backupName) || !has(self.skipBackup) || !self.skipBackup',
    isSatisfied: ({ backupName, skipBackup }) => backupName === undefined || skipBackup !== true,
    message: 'migration.backupName has no effect if skipBackup is true: remove one of the two fields',
  }),
  {
    name: 'migration-needs-three-members',
    field: 'spec',
    onCreateOnly: true,
    cel: '!has(self.migration) || !has(self.size) || self.size >= 3',
    isSatisfied: ({ spec: { migration, size = 3 } }) => migration === undefined || size >= 3,
    message:
      'a migration needs a size of at least 3, because the new members must keep a quorum when the last member of the source stops: set size to 3, and scale down afterward',
  },
  {
    name: 'auto-tls-without-peer-tls',
    field: 'spec',
    onCreateOnly: true,
    cel: `!(${celHas('self.migration.peerAutoTLS')}) || !self.migration.peerAutoTLS || !(${celHas('self.security.tls')}) || (has(self.security.tls.enabled) && !self.security.tls.enabled) || (has(self.security.tls.peerTLSEnabled) && !self.security.tls.peerTLSEnabled)`,
    isSatisfied: ({ spec: { migration, security } }) =>
      migration?.peerAutoTLS !== true || !isPeerTlsOn(security),
    message:
      'migration.peerAutoTLS cannot be combined with peer TLS, because members that verify certificates reject the self-signed certificates of the source: set security.tls.peerTLSEnabled to false until the migration has completed',
  },
];

const OLD_STATE = 'oldSelf.status.migration.state';
const HAS_ENDED = `${OLD_STATE} in ['Completed', 'Aborted']`;

function hasEnded(state: string | undefined): boolean {
  return state === 'Completed' || state === 'Aborted';
}

export const MIGRATION_TRANSITIONS: readonly Transition<EtcdClusterSpec>[] = [
  {
    name: 'migration-from-the-start',
    field: 'spec',
    usesStatus: true,
    // Earlier releases allowed the removal of the field at any time, so it can be put back.
    cel: `!(${celHas('self.spec.migration')}) || (${celHas('oldSelf.spec.migration')}) || (${celHas(OLD_STATE)})`,
    isSatisfied: (next, before) =>
      next.spec.migration === undefined ||
      before.spec.migration !== undefined ||
      before.migrationState !== undefined,
    message:
      'migration cannot be added to an existing EtcdCluster, because two clusters cannot be merged: create a new EtcdCluster with this field',
  },
  {
    name: 'migration-until-the-end',
    field: 'spec',
    usesStatus: true,
    cel: `(${celHas('self.spec.migration')}) || !(${celHas('oldSelf.spec.migration')}) || (${celHas(OLD_STATE)} && ${HAS_ENDED})`,
    isSatisfied: (next, before) =>
      next.spec.migration !== undefined ||
      before.spec.migration === undefined ||
      hasEnded(before.migrationState),
    message:
      'migration cannot be removed until status.migration.state is Completed or Aborted, because members may vote in the source: set migration.action to CutOver or Abort, or delete the EtcdCluster',
  },
];
