/** The results of a demo, in the format that `--json` writes. Durations are measured and then rounded. */
import type { CallCounts } from './membership-call-count.ts';

export type StepReport = {
  /** The step as the user wrote it, such as `scale:5`. */
  readonly step: string;
  /** The time from the start of the step until the cluster was fully healthy and acknowledged a new write. */
  readonly seconds: number;
  /** The longest time between two acknowledged writes. After hibernation, it counts from the scale-up. */
  readonly longestWriteGapMs: number;
  /** Whether writing was paused on purpose because the desired size was 0. */
  readonly writerPaused: boolean;
  readonly memberCalls: number;
  readonly memberCallsByKind: CallCounts;
  /** When the last membership call, such as the last promotion, was made. Null if there were no calls. */
  readonly lastMemberCallSeconds: number | null;
  /** The number of serving voters at the end of the step. */
  readonly voters: number;
  /** The last verified cluster ID in hexadecimal, which hibernation preserves. Null if none was verified. */
  readonly clusterId: string | null;
  /** The wait before the step, needed because etcd rejects membership changes while peer connections are new. */
  readonly settledSeconds: number;
  /** The time spent in the kubelet's restart backoff during this step. */
  readonly backOffSeconds: number;
  /** A description of the result, if the name of the step does not make it obvious. Null for most steps. */
  readonly result: string | null;
  /** Why the step failed. Null if it succeeded. */
  readonly problem: string | null;
};

export type DemoReport = {
  /** Whether all checks passed. */
  readonly ok: boolean;
  readonly acknowledged: number;
  /** The writes that got no response, and may or may not have been applied. */
  readonly unanswered: number;
  /** The acknowledged writes that were removed on purpose: deleted, or made after the revision that was restored. */
  readonly givenUp: number;
  /** The other acknowledged writes that were missing at the end. Null if the data could not be read back. */
  readonly lost: number | null;
  readonly hashkvEqual: boolean;
  /** All IDs reported to clients, on peer ports and by agents. One is expected, plus one for each restore. */
  readonly clusterIds: readonly string[];
  readonly etcdVersion: string;
  /** The resident memory of each agent at the end, sorted by ordinal. */
  readonly agentRssBytes: readonly number[];
  /** The longest time between two acknowledged writes, excluding hibernation. */
  readonly longestWriteGapMs: number;
  /** The longest time from resuming a hibernated cluster to its first acknowledged write. 0 without hibernation. */
  readonly longestWakeMs: number;
  readonly seconds: number;
  readonly size: number;
  readonly seed: number;
  readonly steps: readonly StepReport[];
  /** One sentence for each failed check. */
  readonly problems: readonly string[];
};
