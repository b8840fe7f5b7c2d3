import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { LEAVE_REASONS } from '../../src/agent/decide/leave/prestop-decision-types.ts';
import { REASONS } from '../../src/model/agent-decision-reasons.ts';
import { PLUGIN_REASONS } from '../../src/resources/diagnosis/diagnosis-entry-types.ts';
import { assertMeaningAndAction, namesUnder, rowsUnder } from './reference-tables.ts';
import { readSources, readText } from './source-files.ts';

const PAGE = readText('docs/reference/errors.md');
const SECTIONS = ['## Agent reasons', '## Leave reasons', '## Plugin reasons', '## Error codes'];

/** Uppercase words that are not quorate's error codes: environment variables, and the error codes of other software. */
const NOT_CODES =
  /^(QUORATE|KUBERNETES|POD|XDG|HTTP|HTTPS|NO|EAI|ERR|UND|AWS|AZURE|GOOGLE|WHEN|MEMORY)_|^ETCD_(BIN$|ROOT_PASSWORD)|^BITNAMI_|^ACCESS_KEY_ID$|^SECRET_ACCESS_KEY$/;

/** Returns every error code that appears as a string in the source. */
function codesInSource(): readonly string[] {
  const found = readSources('src').flatMap(({ code }) =>
    [...code.matchAll(/['"`]([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)['"`]|(CONFIG_INVALID)/g)].map(
      (match) => match[1] ?? match[2] ?? '',
    ),
  );
  return [...new Set(found)].filter((word) => !NOT_CODES.test(word)).toSorted();
}

describe('docs/reference/errors.md', () => {
  it('lists exactly the agent reasons', () => {
    assert.deepEqual(namesUnder(PAGE, '## Agent reasons'), REASONS.toSorted());
  });

  it('lists exactly the leave reasons', () => {
    assert.deepEqual(namesUnder(PAGE, '## Leave reasons'), LEAVE_REASONS.toSorted());
  });

  it('lists exactly the plugin reasons', () => {
    assert.deepEqual(namesUnder(PAGE, '## Plugin reasons'), PLUGIN_REASONS.toSorted());
  });

  it('lists exactly the error codes in the source', () => {
    assert.deepEqual(namesUnder(PAGE, '## Error codes'), codesInSource());
  });

  it('gives a meaning and an action for every entry', () => {
    const rows = SECTIONS.flatMap((heading) => rowsUnder(PAGE, heading));
    assertMeaningAndAction(rows);
    assert.equal(rows.length, PAGE.match(/^\| `/gm)?.length, 'an entry is outside the checked sections');
  });
});
