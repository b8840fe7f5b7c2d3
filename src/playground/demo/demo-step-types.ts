/** The steps of a demo, which are applied to a local cluster in order. */

/** The member that a step targets. `leader` and `follower` are resolved when the step runs. */
export type MemberSelector = 'leader' | 'follower' | number;

export type StepAction =
  /** Creates the cluster. This is always the first step. */
  | { readonly kind: 'form' }
  /** Scales the cluster. 0 hibernates it: all Pods are deleted, but no member is removed. */
  | { readonly kind: 'scale'; readonly replicas: number }
  /** Sends SIGKILL to the member's etcd or agent process. */
  | { readonly kind: 'kill'; readonly container: 'etcd' | 'agent'; readonly who: MemberSelector }
  /** Suspends etcd for a while, as if the machine hung, and then resumes it. */
  | { readonly kind: 'freeze'; readonly who: MemberSelector }
  /** Erases the member's volume and deletes its Pod. */
  | { readonly kind: 'wipe'; readonly who: MemberSelector }
  /** Deletes the Pod gracefully, starting with the preStop hook, as a node drain does. */
  | { readonly kind: 'delete-pod'; readonly who: MemberSelector }
  /** Replaces every Pod, one at a time, from the highest ordinal down. The leader is last. */
  | { readonly kind: 'roll' }
  | { readonly kind: 'wait'; readonly seconds: number }
  /** Takes a snapshot, and archives every later change until a restore. */
  | { readonly kind: 'backup' }
  /** Deletes every key that the client has written so far. */
  | { readonly kind: 'delete' }
  /** Restores the state at `revision`, or by default the state just before the last `delete`. */
  | { readonly kind: 'restore'; readonly revision: bigint | undefined }
  /** Erases the volumes of all members except the leader, and recovers a new cluster from the leader's data. */
  | { readonly kind: 'recover' };

/** An action and its original text, such as `scale:5`. */
export type Step = StepAction & { readonly text: string };

/** A step that targets one member. */
export type MemberStep = Extract<Step, { readonly who: MemberSelector }>;

/** A step that replaces the cluster's data, or prepares for that. */
export type BackupStep = Extract<Step, { readonly kind: 'backup' | 'delete' | 'restore' | 'recover' }>;

export function isBackupStep(step: Step): step is BackupStep {
  return ['backup', 'delete', 'restore', 'recover'].includes(step.kind);
}
