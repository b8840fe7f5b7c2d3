/**
 * The differences from the last release that were reviewed. After a release, set `LAST_RELEASE_COMMIT`, and move this list
 * to that of the earlier baseline.
 */

export type AcceptedChanges = readonly { readonly reason: string; readonly changes: readonly string[] }[];

export const ACCEPTED_CHANGES: AcceptedChanges = [
  {
    reason:
      'The rule applies only to a field that the release does not have, or it accepts more than the rules that it replaces.',
    changes: [
      'EtcdRestore/v1alpha1.spec has the rule "clusterOverrides and restoreSecrets appl" (7dbe1e)',
      'EtcdRestore/v1alpha1.spec has the rule "takeOver writes a mark to a backup store" (abe08d)',
      'EtcdRestore/v1alpha1.spec has the rule "newest selects among the backups with th" (b28cbf)',
      'EtcdRestore/v1alpha1.spec has the rule "clusterID and requireQuorumLoss apply on" (75061e)',
      'EtcdRestore/v1alpha1.spec has the rule "keys and restoreType Keys require each o" (eb263c)',
      'EtcdRestore/v1alpha1.spec has the rule "a restore of keys reads a backup store, " (b5169b)',
      'EtcdRestore/v1alpha1.spec has the rule "keys.overwrite and keys.delete require k" (a03e37)',
    ],
  },
  {
    reason: 'The rule was rewritten for the cost estimate of Kubernetes 1.25, and accepts the same values.',
    changes: [
      'EtcdBackup/v1alpha1.spec.schedule has the rule "CRON_TZ in schedule must be an IANA time" (737f3d)',
      'EtcdBackup/v1alpha1.spec.drill.schedule has the rule "CRON_TZ in drill.schedule must be an IAN" (737f3d)',
      'EtcdCluster/v1alpha1.spec has the rule "version (default: the newest 3.6) must m" (91151b)',
      'EtcdCluster/v1alpha1.spec.maintenance.defrag.schedule has the rule "CRON_TZ in maintenance.defrag.schedule m" (737f3d)',
      'EtcdRestore/v1alpha1.spec.clusterTemplate has the rule "version (default: the newest 3.6) must m" (91151b)',
      'EtcdRestore/v1alpha1.spec.clusterTemplate.maintenance.defrag.schedule has the rule "CRON_TZ in maintenance.defrag.schedule m" (737f3d)',
      'EtcdRestore/v1alpha1.spec.schedule has the rule "CRON_TZ in schedule must be an IANA time" (737f3d)',
    ],
  },
  {
    reason: 'With the default memory limit, Node chooses the size that the flag set.',
    changes: ['chart etcd-operator: values.nodeFlags has another default (4f53cd)'],
  },
];
