import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { brokenLinksIn, isTest, linksIn } from './proof-links.ts';
import { readText } from './source-files.ts';

const DOCUMENT = readText('docs/concepts/failure-modes.md');
const ROW = /^\| <a id="f(\d+)"><\/a>F(\d+) \| ([^|]+) \| ([^|]+) \| ([^|]+) \|$/gm;

type Failure = { readonly anchor: number; readonly number: number; readonly proof: string };

const FAILURES: readonly Failure[] = [...DOCUMENT.matchAll(ROW)].map(
  ([, anchor, number, , , proof = '']) => ({
    anchor: Number(anchor),
    number: Number(number),
    proof,
  }),
);
const NUMBERS = FAILURES.map(({ number }) => number);

/** The files that can cite a failure by its number. */
const CITING = globSync(['{src,test,scripts,docs}/**/*.{ts,md}', '*.md'], {
  cwd: join(import.meta.dirname, '..', '..'),
});

function citedIn(text: string): readonly number[] {
  return [...text.matchAll(/\bF(\d{1,3})\b/g)].map(([, number]) => Number(number));
}

/** Returns the failure numbers at the start of test titles, as in 'F17, F43: after …'. */
function testedIn(text: string): readonly number[] {
  return [...text.matchAll(/['"`]((?:F\d+, )*F\d+): /g)].flatMap(([, numbers = '']) => citedIn(numbers));
}

describe('docs/concepts/failure-modes.md', () => {
  it('numbers its failures from 1, and gives each a matching anchor', () => {
    assert.deepEqual(
      NUMBERS,
      NUMBERS.map((_, index) => index + 1),
    );
    assert.deepEqual(
      FAILURES.map(({ anchor }) => anchor),
      NUMBERS,
    );
    assert.equal(FAILURES.length, DOCUMENT.split('\n').filter((line) => line.startsWith('| <a')).length);
  });

  it('describes every failure number that the repository cites', () => {
    const unknown = CITING.flatMap((path) =>
      citedIn(readText(path)).flatMap((number) => (NUMBERS.includes(number) ? [] : [`${path}: F${number}`])),
    );
    assert.deepEqual(unknown, []);
  });

  it('links only to tests that exist', () => {
    assert.deepEqual(brokenLinksIn(DOCUMENT), []);
  });

  it('links to a test for each failure, or marks the failure as "Not yet"', () => {
    const untested = FAILURES.filter(
      ({ proof }) => !linksIn(proof).some(isTest) && !proof.startsWith('**Not yet**'),
    );
    assert.deepEqual(untested, []);
  });

  it('links to a test for each failure whose number is in a test title', () => {
    const tested = new Set(
      CITING.filter((path) => path.endsWith('.test.ts')).flatMap((path) => testedIn(readText(path))),
    );
    assert.ok(tested.size > 50, `${tested.size} failures`);
    const unlinked = FAILURES.filter(
      ({ number, proof }) => tested.has(number) && !linksIn(proof).some(isTest),
    );
    assert.deepEqual(unlinked, []);
  });

  it('defines a URL for exactly the sources that it cites', () => {
    const [text = '', ...list] = DOCUMENT.split(/^\[([^\]]+)\]: .+$/m);
    const listed = list.filter((_, index) => index % 2 === 0);
    const quoted = [...text.matchAll(/\[([^\]]+)\](?!\()/g)].map(([, words = '']) => words);
    assert.deepEqual([...new Set(quoted)].toSorted(), listed.toSorted());
  });
});
