/** Reads the tables of the pages in `docs/reference`. */
import assert from 'node:assert/strict';

/** The cells of a table row. The first cell is the documented name, without its backticks. */
export type Row = readonly [name: string, ...cells: string[]];

/** Returns the table rows under a heading and its subheadings. Only rows that start with code count. */
export function rowsUnder(page: string, heading: string): readonly Row[] {
  const start = page.indexOf(`\n${heading}\n`);
  assert.notEqual(start, -1, `the page has no heading "${heading}"`);
  const nextHeading = new RegExp(`\n#{1,${heading.indexOf(' ')}} `);
  const [section = ''] = page.slice(start + 1).split(nextHeading);
  const [needingAction = '', others = ''] = section.split(' that need no action\n');
  return [...rowsIn(needingAction), ...rowsIn(others).map((row): Row => [...row, 'None.'])];
}

function rowsIn(text: string): readonly Row[] {
  return text
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) => {
      const [name = '', ...cells] = line
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim());
      return [name.replaceAll('`', ''), ...cells];
    });
}

/** Returns the sorted names in the first column of the tables under a heading. Duplicates are kept. */
export function namesUnder(page: string, heading: string): readonly string[] {
  return rowsUnder(page, heading)
    .map(([name]) => name)
    .toSorted();
}

/** Asserts that each row has a meaning and an action, both as full sentences. */
export function assertMeaningAndAction(rows: readonly Row[]): void {
  for (const [name, meaning = '', action = '', ...rest] of rows) {
    assert.match(meaning, /^[A-Za-z`].*\.$/, name);
    assert.match(action, /^[A-Z`[].*\.$/, name);
    assert.deepEqual(rest, [], name);
  }
}
