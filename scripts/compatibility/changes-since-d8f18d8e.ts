/** The reviewed differences between the first release of the etcd chart and the last release. */

import type { AcceptedChanges } from './accepted-changes.ts';

export const CHANGES_SINCE_FIRST_CHART: AcceptedChanges = [
  {
    reason:
      'The rule applies only to a field that the release does not have, or it accepts more than the rule that it replaces.',
    changes: [
      'EtcdBackup/v1alpha1.spec has the rule "includeSecrets requires encryption, beca" (954f87)',
      'EtcdBackup/v1alpha1.spec.retentionPolicy has the rule "retentionPolicy.changesMaxAge must be lo" (b70fea)',
      'EtcdCluster/v1alpha1 has the rule "storage.size (default 10Gi) cannot be de" (90acf0)',
      'EtcdCluster/v1alpha1 has the rule "storage.storageClassName cannot be chang" (25e53c)',
      'EtcdCluster/v1alpha1 has the rule "migration cannot be added to an existing" (256e6b)',
      'EtcdCluster/v1alpha1.spec has the rule "onSuperseded Stop would lose all data, b" (552e8b)',
      'EtcdCluster/v1alpha1.spec has the rule "security.auth.jwt sets the etcd option a" (287a94)',
      'EtcdRestore/v1alpha1.spec has the rule "a dry run of restoreType New reads a bac" (693fe1)',
      'EtcdRestore/v1alpha1.spec has the rule "clusterTemplate and clusterOverrides mus" (8b861d)',
      'EtcdRestore/v1alpha1.spec has the rule "schedule and maxDataAge apply only to a " (0b660a)',
      'EtcdRestore/v1alpha1.spec.clusterTemplate has the rule "onSuperseded Stop would lose all data, b" (552e8b)',
      'EtcdRestore/v1alpha1.spec.clusterTemplate has the rule "security.auth.jwt sets the etcd option a" (287a94)',
    ],
  },
  {
    reason:
      'These values deleted every backup. Existing objects keep working, and the value is ignored in them.',
    changes: [
      'EtcdBackup/v1alpha1 has the rule "retentionPolicy.keep must not be empty, " (32024f)',
      'EtcdBackup/v1alpha1 has the rule "retentionPolicy.maxAge must be longer th" (103cd3)',
      'EtcdBackup/v1alpha1.spec has the rule "retentionPolicy.keep must not be empty, " (4c9172)',
      'EtcdBackup/v1alpha1.spec has the rule "retentionPolicy.maxAge must be longer th" (43e544)',
    ],
  },
  {
    reason: 'Removing the field during a migration left members that vote in the source.',
    changes: ['EtcdCluster/v1alpha1 has the rule "migration cannot be removed until status" (739e49)'],
  },
  {
    reason: 'The rule is written differently, and accepts every value that it accepted before.',
    changes: [
      'chart etcd: values.version may have a tighter pattern (1c3ed2)',
      'chart etcd: values.persistence.size may have a tighter pattern (6b2096)',
      'chart etcd: values.backup.maxAge may have a tighter pattern (dd634c)',
      'chart etcd: values.restore.name may have a tighter pattern (8352c5)',
      'chart etcd: values.restore.time may have a tighter pattern (316ee4)',
      'chart etcd: values.service.port may have a tighter pattern (2dab38)',
      'chart etcd: values.service.ports.client may have a tighter pattern (2dab38)',
      'chart etcd: values.service.ports.peer may have a tighter pattern (2dab38)',
    ],
  },
  {
    reason: 'The API server, the container runtime or the agent rejected any other value later.',
    changes: [
      'chart etcd: values.image.digest may have a tighter pattern (40a70e)',
      'chart etcd: values.service.nodePorts.client may have a tighter pattern (5052b3)',
      'chart etcd: values.service.nodePorts.clientPort may have a tighter pattern (5052b3)',
      'chart etcd: values.service.nodePorts.peerPort may have a tighter pattern (5052b3)',
      'chart etcd: values.service.nodePorts.peer may have a tighter pattern (5052b3)',
      'chart etcd: values.pdb.minAvailable may have a tighter pattern (91bc1a)',
      'chart etcd: values.pdb.maxUnavailable may have a tighter pattern (91bc1a)',
      'chart etcd: values.logLevel may have a tighter enum (e72121)',
    ],
  },
  {
    reason: 'The release accepted only one value, which is still accepted.',
    changes: [
      'chart etcd: values.auth.client.secureTransport may have a tighter onlyValues (4f53cd)',
      'chart etcd: values.auth.client.useAutoTLS may have a tighter isIgnored (b5bea4)',
      'chart etcd: values.auth.client.enableAuthentication may have a tighter isIgnored (b5bea4)',
      'chart etcd: values.auth.peer.secureTransport may have a tighter onlyValues (4f53cd)',
      'chart etcd: values.auth.peer.useAutoTLS may have a tighter isIgnored (b5bea4)',
      'chart etcd: values.auth.peer.enableAuthentication may have a tighter isIgnored (b5bea4)',
      'chart etcd: values.service.peerPort may have a tighter isIgnored (b5bea4)',
      'chart etcd: values.containerSecurityContext.readOnlyRootFilesystem was removed',
      'chart etcd: values.containerSecurityContext.privileged was removed',
      'chart etcd: values.containerSecurityContext.allowPrivilegeEscalation was removed',
      'chart etcd: values.debug was removed',
      'chart etcd: values.podManagementPolicy may have a tighter isIgnored (b5bea4)',
      'chart etcd: values.updateStrategy.type may have a tighter onlyValues (2308f4)',
      'chart etcd: values.removeMemberOnContainerTermination may have a tighter isIgnored (b5bea4)',
      'chart etcd: values.startFromSnapshot.enabled may have a tighter onlyValues (4f53cd)',
      'chart etcd: values.diagnosticMode.enabled may have a tighter onlyValues (4f53cd)',
      'chart etcd: values.preUpgradeJob.enabled may have a tighter isIgnored (b5bea4)',
    ],
  },
  {
    reason: 'The value is no longer listed, but it is still accepted, and has the same effect.',
    changes: [
      'chart etcd: values.persistence.reclaimPolicy was removed',
      'chart etcd: values.auth.tls was removed',
      'chart etcd: values.podSecurityContext.fsGroupChangePolicy was removed',
      'chart etcd: values.podSecurityContext.supplementalGroups was removed',
      'chart etcd: values.podSecurityContext.sysctls was removed',
      'chart etcd: values.containerSecurityContext.runAsNonRoot was removed',
      'chart etcd: values.name was removed',
      'chart etcd: values.prefix was removed',
      'chart etcd: values.timeout was removed',
      'chart etcd: values.externalUrl was removed',
      'chart etcd: values.localpvScConfig was removed',
      'chart etcd: values.client was removed',
      'chart etcd: values.peer was removed',
    ],
  },
  {
    reason: 'Other text, such as "30s", was rendered as 0, so a member was killed before it could leave.',
    changes: ['chart etcd: values.terminationGracePeriodSeconds may have a tighter pattern (a30426)'],
  },
  {
    reason:
      'Bitnami withdrew its images, so the agent image now changes the owner instead. Other images are still used.',
    changes: ['chart etcd: values.volumePermissions.image has another default (74234e)'],
  },
];
