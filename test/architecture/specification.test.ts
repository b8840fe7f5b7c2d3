import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { HISTORIC_BUGS } from '../simulation/historic-bugs.ts';
import { INVARIANTS } from '../simulation/invariant.ts';
import { brokenLinksIn, isTest, linksIn } from './proof-links.ts';
import { readSources, readText } from './source-files.ts';

type Row = {
  readonly number: string;
  readonly invariant: string;
  readonly bugs: string;
  readonly scenarios: string;
};

const DOCUMENT = readText('docs/contributing/agent-spec.md');
const [, CHAPTER = ''] = DOCUMENT.split('\n## 5. Invariants\n');
const ROWS: readonly Row[] = [...CHAPTER.matchAll(/^\| (\d+) \| (.+?) \| (.+?) \| (.+) \|$/gm)].map(
  ([, number = '', invariant = '', bugs = '', scenarios = '']) => ({ number, invariant, bugs, scenarios }),
);

function quoted(text: string): readonly string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name);
}

describe('docs/contributing/agent-spec.md', () => {
  it('links only to tests that exist', () => {
    const links = linksIn(DOCUMENT).filter(isTest);
    assert.ok(links.length > 25, `${links.length} links`);
    assert.deepEqual(brokenLinksIn(DOCUMENT), []);
  });

  it('lists every invariant that the simulator checks, with the same wording', () => {
    const written = ROWS.map(({ number, invariant }) => `${number} ${invariant.replaceAll('`', '')}`);
    assert.deepEqual(written, Object.values(INVARIANTS));
  });

  it('lists, for every invariant, injected bugs that violate it', () => {
    const names = Object.keys(INVARIANTS);
    for (const [index, { bugs, invariant }] of ROWS.entries()) {
      assert.notEqual(quoted(bugs).length, 0, invariant);
      for (const name of quoted(bugs)) {
        const bug = HISTORIC_BUGS.find((each) => each.name === name);
        assert.ok(
          bug?.breaks.some((broken) => broken === names[index]),
          `${invariant}: ${name}`,
        );
      }
    }
  });

  it('lists, for every invariant, scenarios that exist', () => {
    const sources = readSources('test/scenario')
      .map(({ code }) => code)
      .join('\n');
    for (const { scenarios, invariant } of ROWS) {
      assert.notEqual(quoted(scenarios).length, 0, invariant);
      for (const name of quoted(scenarios)) {
        const isNamed = ["'", '`', ' '].some((end) => sources.includes(`${name}${end}`));
        assert.ok(isNamed, name);
      }
    }
  });
});

describe('the decision table', () => {
  const [, table = ''] = DOCUMENT.split('\n## 3. The decision table\n');
  const numbers = [...(table.split('\n### ')[0] ?? '').matchAll(/^\| ([^ ]+) \| /gm)]
    .map(([, number = '']) => number)
    .slice(1);

  it('numbers its rows from 1, and has every row that the page refers to', () => {
    assert.ok(numbers.length > 20, `${numbers.length} rows`);
    assert.deepEqual(
      numbers,
      numbers.map((_, index) => String(index + 1)),
    );
    const named = [...DOCUMENT.matchAll(/\brows? (\d+\w*(?:(?:, | and )\d+\w*)*)/g)].flatMap(
      ([, list = '']) => list.split(/, | and /),
    );
    assert.deepEqual(
      named.filter((number) => !numbers.includes(number)),
      [],
    );
  });
});
