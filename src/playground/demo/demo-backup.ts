import type { BuiltRevision, RestoreDataTarget } from '../local/restore-local-cluster.ts';

/** A running continuous backup of the demo cluster: a snapshot, and an archive of every later change. */
export type DemoBackup = {
  /** Resolves to the snapshot's revision when the snapshot is stored and archiving has begun. Rejects on failure. */
  readonly begun: Promise<bigint>;
  /** Waits until `revision` is archived, and then builds a data directory with the state at that revision. */
  readonly dataAt: (
    revision: bigint,
    target: RestoreDataTarget,
    signal: AbortSignal,
  ) => Promise<BuiltRevision>;
  /** Stops the backup. It is safe to call twice. */
  readonly stop: () => Promise<void>;
};
