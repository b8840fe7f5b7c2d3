/** The settings that the quorate clusters and the bare etcd clusters have in common. */
export type LocalBenchConfig = {
  /** The benchmark's work directory. Each cluster creates a subdirectory. */
  readonly folder: string;
  /** For example, `3.6.16`. */
  readonly etcdVersion: string;
  /** The number of learners that this etcd version allows at once. */
  readonly maxLearners: number;
  readonly etcdPath: string;
  /** See `PodTemplate`. */
  readonly agentEntry: readonly string[];
  /** The environment that child processes inherit, such as PATH. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Identifies child processes for orphan cleanup. Local quorate clusters set their own mark. */
  readonly supervisorMark: string;
  /** Prints one line of progress. */
  readonly log: (line: string) => void;
};
