/** A client's request for one key. No two operations write the same value. */
export type Request =
  | { readonly kind: 'get' | 'delete'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  /** Writes `value` if the current value is `expected`. Null expects that the key does not exist. */
  | { readonly kind: 'cas'; readonly key: string; readonly value: string; readonly expected: string | null };

/** etcd's response: the previous value (null if there was none), and for `cas` whether the comparison succeeded. */
export type Answer = { readonly was: string | null; readonly done?: boolean };

/**
 * One line of a history, as `linearizability/operation.go` reads it. Times are nanoseconds on a single clock. An
 * operation without a response has no `return`: it may have taken effect, may do so later, or may never do so.
 */
export type Operation = Request &
  Partial<Answer> & { readonly client: number; readonly call: number; readonly return?: number };
