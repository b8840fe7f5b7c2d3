import type { Refusal } from '../../adapters/etcd/member-api.ts';
import type { Reason } from '../../model/agent-decision-reasons.ts';

/**
 * The result of an action. `failed` needs time or manual intervention; the effect of any other result shows in the next
 * view.
 */
export type ActionResult =
  | { readonly kind: 'done' }
  | { readonly kind: 'answered-gate' }
  /** etcd rejected the request for a temporary reason. An immediate retry would be rejected too. */
  | { readonly kind: 'refused'; readonly refusal: Refusal }
  /** The process stalled after it built the view, so the action was skipped. */
  | { readonly kind: 'outdated'; readonly ageMs: number }
  /** `reason` is set if a persistent failure of this kind needs manual intervention. */
  | { readonly kind: 'failed'; readonly why: string; readonly reason?: Reason };
