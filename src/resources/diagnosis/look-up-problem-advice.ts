/** The diagnosis table: recognizes a problem, and provides its summary, advice and next command. */

import { CONDITION_REASONS } from '../../api/condition-reasons.ts';
import { REASONS } from '../../model/agent-decision-reasons.ts';
import { KUBERNETES_ROWS } from './advice-for-kubernetes-problems.ts';
import { QUORATE_ROWS } from './advice-for-quorate-problems.ts';
import {
  type AdviceContext,
  type KubernetesRow,
  PLUGIN_REASONS,
  type QuorateReason,
  type Symptom,
} from './diagnosis-entry-types.ts';
import { firstSentence } from './sentences.ts';

/** The cause of a problem. `Unknown` means that no row matches. */
export type Cause = (typeof KUBERNETES_ROWS | typeof QUORATE_ROWS)[number]['cause'] | 'Unknown';

type Row = KubernetesRow & { readonly cause: Cause };

/** The first matching row determines the cause, the summary and the advice. */
const TABLE: readonly Row[] = [...KUBERNETES_ROWS, ...QUORATE_ROWS];

/** Reasons of quorate whose messages can quote an error from Kubernetes. */
const QUOTING_REASONS: ReadonlySet<string> = new Set<QuorateReason>([
  'ObjectRefused',
  'CertificatesDelayed',
  'FormationUnwritable',
  'NoMemberServes',
  'VotersUnhealthy',
  'MembersUnhealthy',
  'MembersStuck',
  'RollingOut',
]);

/** Reasons whose messages are never matched against a pattern. */
const PATTERN_FREE_REASONS: ReadonlySet<string> = new Set(
  [...REASONS, ...CONDITION_REASONS, ...PLUGIN_REASONS].filter((reason) => !QUOTING_REASONS.has(reason)),
);

/** Keeps a summary readable at a glance. */
const SUMMARY_CHARS_MAX = 200;
/** Allows longer summaries for backups, whose cause comes last. */
const OBJECT_SUMMARY_CHARS_MAX = 400;

type Match = { readonly row: Row; readonly captured: string | undefined };

function matchRows({ reason = '', message, container = '' }: Symptom): readonly Match[] {
  const text = PATTERN_FREE_REASONS.has(reason) ? '' : message.replaceAll(/\s+/g, ' ');
  return TABLE.flatMap((row) => {
    const found = row.pattern?.exec(text) ?? undefined;
    const isMatch = found !== undefined || row.reasons?.includes(reason) === true;
    return isMatch && row.containers?.includes(container) !== false ? { row, captured: found?.[1] } : [];
  });
}

export function findCause(symptom: Symptom): Cause {
  return matchRows(symptom)[0]?.row.cause ?? 'Unknown';
}

/** Returns what to do about a problem, or undefined if the table has nothing to add to the message. */
function findAdvice(symptom: Symptom): string | undefined {
  return matchRows(symptom)[0]?.row.advice;
}

/** Returns the problem in one sentence. `subject` names the affected members, or the cluster. */
export function summarizeSymptom(symptom: Symptom, subject: string): string {
  const { message, member, object } = symptom;
  const [match] = matchRows(symptom);
  if (match?.row.summary !== undefined) {
    return match.row.summary({ subject, captured: match.captured, symptom });
  }
  const sentence = firstSentence(
    message,
    object === undefined ? SUMMARY_CHARS_MAX : OBJECT_SUMMARY_CHARS_MAX,
  );
  return member === undefined || sentence.includes(member) ? sentence : `${subject}: ${sentence}`;
}

/** Returns the first applicable command of the matching rows, or else a command that describes the affected object. */
export function suggestCommand(symptom: Symptom, context: AdviceContext): string {
  const { member, object } = symptom;
  const [command] = matchRows(symptom).flatMap(({ row }) => row.command?.(context, symptom) ?? []);
  const kind = context.release ? 'statefulset' : 'etcd';
  const affected =
    object ?? (member === undefined ? `${kind} ${context.cluster.metadata.name}` : `pod ${member}`);
  return command ?? `${context.programs.kubectl} describe ${affected}`;
}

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
