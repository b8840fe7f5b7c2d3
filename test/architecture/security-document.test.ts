import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { brokenLinksIn, isTest, linksIn } from './proof-links.ts';
import { readText } from './source-files.ts';

const DOCUMENT = readText('docs/contributing/security-evidence.md');

/** Tables whose last column names the proof. */
const PROVED = DOCUMENT.split('\n## ').filter((chapter) => chapter.includes('proved by |'));

/** The rows of those tables in `chapter`. */
function claimsIn(chapter: string): readonly string[] {
  const lines = chapter.split('\n');
  let isProved = false;
  return lines.filter((line) => {
    isProved = line.endsWith('proved by |') || (isProved && line.startsWith('|'));
    return isProved && !line.endsWith('proved by |') && !line.startsWith('|---');
  });
}

describe('docs/contributing/security-evidence.md', () => {
  it('names no proof that is not there', () => {
    assert.deepEqual(brokenLinksIn(DOCUMENT), []);
  });

  it('makes no claim without a proof, other than among those that are not proved yet', () => {
    const claims = PROVED.flatMap(claimsIn);
    assert.ok(claims.length > 25, `${claims.length} claims`);
    assert.deepEqual(
      claims.filter((claim) => !linksIn(claim).some(isTest)),
      [],
    );
  });
});
