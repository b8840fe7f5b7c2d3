import type { Refusal } from '../../adapters/etcd/member-api.ts';
import type { Reason } from '../../model/reason.ts';

/** What came of an action. `failed` needs a human or time; everything else shows in the next view. */
export type Performed =
  | { readonly kind: 'done' }
  | { readonly kind: 'answered-gate' }
  /** etcd refused for a reason that passes; asking again at once would be refused again. */
  | { readonly kind: 'refused'; readonly refusal: Refusal }
  /** The process stood still after it had looked, and did nothing. */
  | { readonly kind: 'outdated'; readonly ageMs: number }
  /** `reason` where the failure is one that people have to mend if it lasts. */
  | { readonly kind: 'failed'; readonly why: string; readonly reason?: Reason };
