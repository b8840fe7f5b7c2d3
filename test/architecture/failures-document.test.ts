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

/** Where failures are cited by their number. */
const CITING = globSync(['{src,test,scripts,docs}/**/*.{ts,md}', '*.md'], {
  cwd: join(import.meta.dirname, '..', '..'),
});

function citedIn(text: string): readonly number[] {
  return [...text.matchAll(/\bF(\d{1,3})\b/g)].map(([, number]) => Number(number));
}

/** The failures that tests are named after: 'F17, F43: after …'. */
function testedIn(text: string): readonly number[] {
  return [...text.matchAll(/['"`]((?:F\d+, )*F\d+): /g)].flatMap(([, numbers = '']) => citedIn(numbers));
}

describe('docs/concepts/failure-modes.md', () => {
  it('has a row for each failure, numbered from 1, which links can lead to', () => {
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

  it('explains each number that is cited anywhere', () => {
    const unknown = CITING.flatMap((path) =>
      citedIn(readText(path)).flatMap((number) => (NUMBERS.includes(number) ? [] : [`${path}: F${number}`])),
    );
    assert.deepEqual(unknown, []);
  });

  it('names no proof that is not there', () => {
    assert.deepEqual(brokenLinksIn(DOCUMENT), []);
  });

  it('names a test for each failure, or says that there is none yet', () => {
    const silent = FAILURES.filter(
      ({ proof }) => !linksIn(proof).some(isTest) && !proof.startsWith('**Not yet**'),
    );
    assert.deepEqual(silent, []);
  });

  it('names a test for each failure that tests are named after', () => {
    const tested = new Set(
      CITING.filter((path) => path.endsWith('.test.ts')).flatMap((path) => testedIn(readText(path))),
    );
    assert.ok(tested.size > 50, `${tested.size} failures`);
    const unnamed = FAILURES.filter(
      ({ number, proof }) => tested.has(number) && !linksIn(proof).some(isTest),
    );
    assert.deepEqual(unnamed, []);
  });

  it('lists each report that it quotes, and no other', () => {
    const [text = '', ...list] = DOCUMENT.split(/^\[([^\]]+)\]: .+$/m);
    const listed = list.filter((_, index) => index % 2 === 0);
    const quoted = [...text.matchAll(/\[([^\]]+)\](?!\()/g)].map(([, words = '']) => words);
    assert.deepEqual([...new Set(quoted)].toSorted(), listed.toSorted());
  });
});
