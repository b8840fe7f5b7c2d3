/** The result of one check of `kubectl etcd doctor`. */
export type Verdict = {
  readonly verdict: 'good' | 'warning' | 'bad' | 'unknown';
  /** A sentence or a clause. */
  readonly message: string;
  /** The command that fixes or investigates the problem; null if the verdict is `good`. */
  readonly remedy: string | null;
};

export function good(message: string): Verdict {
  return { verdict: 'good', message, remedy: null };
}
