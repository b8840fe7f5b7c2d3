/** Something that is wrong with a cluster, before anybody has said what to do about it. */
export type Trouble = {
  /** One word, as an agent, a kubelet, a controller or the operator has it. */
  readonly reason: string;
  /** In plain words; one sentence or a few. */
  readonly message: string;
  /** Whose Pod it is about. */
  readonly member?: string;
  /** Kind and name for kubectl, where it is about neither the cluster nor a member. */
  readonly object?: string;
  /** What to type, where whoever found it knows best. */
  readonly remedy?: string;
};
