import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { brokenLinksIn, isTest, linksIn } from './proof-links.ts';
import { readText } from './source-files.ts';

const DOCUMENT = readText('docs/contributing/security-evidence.md');

/** The end of the header of a table that lists claims with their tests. */
const HEADER_END = '| Tests |';

/** Returns the rows of the tables that have a column for tests. */
function claimsIn(text: string): readonly string[] {
  const lines = text.split('\n');
  let isInTable = false;
  return lines.filter((line) => {
    isInTable = line.endsWith(HEADER_END) || (isInTable && line.startsWith('|'));
    return isInTable && !line.endsWith(HEADER_END) && !line.startsWith('|---');
  });
}

describe('docs/contributing/security-evidence.md', () => {
  it('links only to tests that exist', () => {
    assert.deepEqual(brokenLinksIn(DOCUMENT), []);
  });

  it('links to a test for every claim', () => {
    const claims = claimsIn(DOCUMENT);
    assert.ok(claims.length > 25, `${claims.length} claims`);
    assert.deepEqual(
      claims.filter((claim) => !linksIn(claim).some(isTest)),
      [],
    );
  });
});
