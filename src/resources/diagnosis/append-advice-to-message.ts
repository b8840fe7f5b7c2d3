import { findAdvice } from './look-up-problem-advice.ts';

/**
 * Returns `text` as a sentence, followed by the advice of the diagnosis table, if there is any.
 *
 * @param reason required if quorate wrote `text`; without a reason, `text` is treated as a message from Kubernetes
 * @param container the affected container, if known
 */
export function withRemedy(text: string, reason?: string, container?: string): string {
  // Kubernetes does not end its messages with a period.
  const sentence = /[.!?]$/.test(text) ? text : `${text}.`;
  const advice = findAdvice({ message: text, reason, container });
  return advice === undefined ? sentence : `${sentence} ${advice}`;
}
