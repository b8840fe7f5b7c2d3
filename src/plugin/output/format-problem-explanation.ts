import { splitSentences } from '../../resources/diagnosis/sentences.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import type { Paint } from '../../runtime/terminal/text-colors.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { Explanation } from '../diagnose/explain-cluster-problems.ts';
import { groupProblems, type ProblemGroup } from '../diagnose/explain-cluster-problems.ts';
import { type CountedEntry, mergeSubjects } from '../diagnose/merge-event-timeline.ts';

/** The number of timeline rows that fit on a screen. JSON and YAML output has all entries. */
const ROWS_MAX = 30;
/** Shorter text is repeated, because a reference to it would save nothing. */
const REFERENCE_CHARS_MIN = 20;
const SEE_ABOVE = '(see above)';

/** Formats the cause and the next command in the first line, then other problems and the timeline. */
export function formatProblemExplanation(
  { troubles: allProblems, otherwise, timeline, unseen }: Explanation,
  paint: Paint,
): string {
  const stated = allProblems.flatMap(({ message }) => splitSentences(message));
  const rows = mergeSubjects(timeline)
    .slice(-ROWS_MAX)
    .map((entry) => ({ ...entry, message: omitStated(entry.message, stated) }));
  return [
    ...(allProblems.length === 0 ? [paint('good', otherwise)] : []),
    ...groupProblems(allProblems).flatMap((group, index) => groupLines(group, index === 0, paint)),
    ...unseen.map((clause) => paint('dim', `Could not read ${clause}`)),
    '',
    rows.length === 0 ? 'No events are recorded.' : timelineTable(rows, paint),
    '',
  ].join('\n');
}

/** Returns the summary line, and a detail line with the sentences of the message that the summary lacks. */
function groupLines(
  { summary, first, problems }: ProblemGroup,
  isFirst: boolean,
  paint: Paint,
): readonly string[] {
  const { reason, message, member, remedy } = first;
  const details = splitSentences(message).filter((sentence) => !summary.includes(sentence));
  const label = problems.every((each) => each.message === message) ? reason : `${reason} (${member})`;
  return [
    `${isFirst ? paint('bad', summary) : `Also: ${summary}`} Next: ${paint('call', remedy)}`,
    ...(details.length === 0 ? [] : [paint('dim', `  ${label}: ${details.join(' ')}`)]),
  ];
}

/** Replaces the sentences of a timeline message that belong to a problem above the timeline with one reference. */
function omitStated(message: string, stated: readonly string[]): string {
  const isPartOf = (whole: string, part: string): boolean =>
    part.length >= REFERENCE_CHARS_MIN && whole.includes(part.replace(/\.$/, ''));
  const sentences = splitSentences(message);
  // Either side can have a prefix, such as the name of a Pod or a container.
  const others = sentences.filter(
    (sentence) => !stated.some((each) => isPartOf(sentence, each) || isPartOf(each, sentence)),
  );
  return [...others, ...(others.length < sentences.length ? [SEE_ABOVE] : [])].join(' ');
}

function timelineTable(rows: readonly CountedEntry[], paint: Paint): string {
  const titles = ['TIME', 'SOURCE', 'OBJECT', 'EVENT'].map((title) => paint('dim', title));
  return plainTable(
    titles,
    rows.map(({ atMs, by, subject, reason, message, isWarning, count }) => [
      timestampOf(atMs),
      by,
      subject,
      `${paint(isWarning ? 'busy' : 'dim', reason)}${count > 1 ? ` (x${count})` : ''} ${message}`,
    ]),
  );
}
