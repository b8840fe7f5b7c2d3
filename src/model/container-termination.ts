/** How the previous process in a container terminated, as Kubernetes reports it (v1 `ContainerStateTerminated`). */
export type ContainerTermination = {
  readonly exitCode: number;
  /** The kubelet's reason, such as `Error` or `OOMKilled`. */
  readonly reason: string;
  /** The termination message: the end of the process's output. The kubelet keeps 2 KB. */
  readonly words: string;
};
