import type { Paint } from '../../runtime/terminal/paint.ts';
import { plainTable } from '../../runtime/terminal/plain-table.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { Explained, Explanation } from '../diagnose/explanation.ts';
import type { Happening } from '../inspect/observation.ts';

/** What a terminal shows at once; programs get all of it. */
const LINES_MAX = 30;

/** For people: the cause and its remedy in the first line, then what else, then what happened. Ends with a newline. */
export function explanationText(
  { troubles, otherwise, timeline, unseen }: Explanation,
  paint: Paint,
): string {
  const shown = timeline.slice(-LINES_MAX);
  return [
    ...(troubles.length === 0 ? [paint('good', otherwise)] : []),
    ...troubles.flatMap((each, index) => troubleLines(each, index === 0, paint)),
    ...unseen.map((clause) => paint('dim', `Not seen: ${clause}`)),
    '',
    ...(shown.length === 0 ? ['Nothing is noted of what happened.'] : [table(shown, paint)]),
    '',
  ].join('\n');
}

function troubleLines(
  { cause, remedy, reason, message }: Explained,
  isFirst: boolean,
  paint: Paint,
): readonly string[] {
  const words = inOneLine(message);
  return [
    `${isFirst ? paint('bad', cause) : `Also: ${cause}`} Next: ${paint('call', remedy)}`,
    ...(cause.includes(words) ? [] : [paint('dim', `  ${reason}: ${words}`)]),
  ];
}

function table(timeline: readonly Happening[], paint: Paint): string {
  const titles = ['WHEN', 'WHO', 'ABOUT', 'WHAT'].map((title) => paint('dim', title));
  return plainTable(
    titles,
    timeline.map(({ atMs, by, subject, reason, message, isWarning }) => [
      timestampOf(atMs),
      by,
      subject,
      `${paint(isWarning ? 'busy' : 'dim', reason)} ${inOneLine(message)}`,
    ]),
  );
}

/** Kubelets quote programs that write several. */
function inOneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ').trim();
}
