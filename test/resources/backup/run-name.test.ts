import assert from 'node:assert/strict';
import { it } from 'node:test';
import { runNameOf } from '../../../src/resources/backup/run-name.ts';

it('names a run after its Job, and shortens a name that exceeds the length limit', () => {
  assert.equal(runNameOf('nightly-29381220'), 'nightly-29381220');
  const long = runNameOf(`${'a'.repeat(42)}.bbbbbbbbb-29381220`);
  assert.match(long, /^a{37}-[0-9a-f]{5}-29381220$/);
  assert.notEqual(long, runNameOf(`${'a'.repeat(42)}.ccccccccc-29381220`));
  assert.equal(runNameOf(`${'n'.repeat(52)}-29381220`).length, 52);
});
