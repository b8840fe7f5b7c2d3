/**
 * The reasons of the problems that `kubectl etcd` detects itself. The plugin also reports the reasons of agents
 * (`REASONS`), of the operator (`CONDITION_REASONS`) and of Kubernetes. `docs/reference/errors.md` explains each.
 */
export const PLUGIN_REASONS = [
  'NodeLost',
  'NoPod',
  'NotReady',
  'EtcdHangs',
  'NoQuorum',
  'DataLost',
  'OperatorSilent',
  'BackupRetried',
  'BackupFailed',
  'ArchiveInterrupted',
  'RestoreWaits',
  'JobUnfinished',
  'JobFailed',
] as const;

export type PluginReason = (typeof PLUGIN_REASONS)[number];
