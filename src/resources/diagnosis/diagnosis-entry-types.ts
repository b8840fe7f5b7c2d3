/** The shape of a row of the diagnosis table, and of its inputs. */

import type { ConditionReason } from '../../api/condition-reasons.ts';
import type { Reason } from '../../model/agent-decision-reasons.ts';
import type { TypedCluster } from '../read/observed-cluster.ts';
import type { CachedBackup } from '../read/parse-backup-resource.ts';
import type { CachedRestore } from '../read/parse-restore-resource.ts';
import type { CommandPrefixes } from './patch-command.ts';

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
  'CaNotLoaded',
  'RollbackHeld',
] as const;

type PluginReason = (typeof PLUGIN_REASONS)[number];

/** A reason that an agent, the operator or the plugin reports. */
export type QuorateReason = Reason | ConditionReason | PluginReason;

/** A reported problem that has not been diagnosed yet. */
export type Symptom = {
  readonly reason?: string | undefined;
  readonly message: string;
  /** The name of the affected member and its Pod. */
  readonly member?: string | undefined;
  /** The name of the affected container, if the Pod's status identifies it. */
  readonly container?: string | undefined;
  /** The kind and name for kubectl, if the problem concerns neither the cluster nor a member. */
  readonly object?: string | undefined;
};

/** The state of an operator's Deployment. */
export type OperatorDeployment = {
  readonly namespace: string;
  readonly name: string;
  readonly isAvailable: boolean;
  /** False if the Deployment is scaled to zero. */
  readonly isWanted: boolean;
  /** The names for a RoleBinding that lets the operator manage Secrets. Absent without `--secrets-role`. */
  readonly secretsAccess?: { readonly clusterRole: string; readonly serviceAccount: string } | undefined;
};

/** The facts from which a command is computed. A list is undefined or empty if the user cannot read its objects. */
export type AdviceContext = {
  readonly programs: CommandPrefixes;
  readonly cluster: TypedCluster;
  /** Set for a release of the etcd chart. No EtcdCluster exists then, so no command may refer to one. */
  readonly release?: object;
  readonly pods:
    | readonly {
        readonly name: string;
        readonly nodeName: string | undefined;
        readonly ready?: boolean;
        readonly deleting?: boolean;
      }[]
    | undefined;
  readonly backups: readonly CachedBackup[];
  readonly restores: readonly CachedRestore[];
  readonly operators: readonly OperatorDeployment[] | undefined;
};

/** Returns a command that works as typed, or undefined if the command would not help in this context. */
export type CommandBuilder = (context: AdviceContext, symptom: Symptom) => string | undefined;

type SummaryFacts = {
  /** One or several members, or the cluster. The sentence must be grammatical for each of these. */
  readonly subject: string;
  /** The first capture group of the row's pattern. */
  readonly captured: string | undefined;
  readonly symptom: Symptom;
};

type Diagnosis = {
  readonly cause: string;
  /** Returns the problem in one sentence. The default is the first sentence of the message. */
  readonly summary?: (facts: SummaryFacts) => string;
  /** Sentences to append to the message. Absent if the message already says what to do. */
  readonly advice?: string;
  /** The next command to run. It must not lose data without asking. The default describes the affected object. */
  readonly command?: CommandBuilder;
};

/** A problem that Kubernetes reports. The row matches if either a reason or the pattern matches. */
export type KubernetesRow = Diagnosis & {
  readonly reasons?: readonly string[];
  /** Matches text that Kubernetes or the container runtime wrote. */
  readonly pattern?: RegExp;
  /** Restricts the row to problems of these containers. */
  readonly containers?: readonly string[];
};

/** A problem that quorate reports. The row has no pattern, so that messages can be reworded freely. */
export type QuorateRow = Diagnosis & { readonly reasons: readonly QuorateReason[] };
