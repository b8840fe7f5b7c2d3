import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stopIfSafe } from '../../../src/plugin/operations/replace-member.ts';
import type { AnyModel } from '../../support/any-object.ts';

/**
 * Each character is a member: `s` serves, `-` is down, and `l` is a learner. `S` serves and `D` is down, and both
 * report that the data differs. The first member is to be replaced.
 */
async function attempt(states: string, replacementProblem?: string): Promise<string> {
  const members = [...states].map((state, ordinal) => ({
    name: `m${ordinal}`,
    role: state === 'l' ? 'Learner' : 'Voter',
  }));
  const queries = {
    serves: async (member: string) => /s/i.test(states[Number(member[1])] ?? ''),
    links: async () => undefined,
    status: async (member: string): Promise<AnyModel> => ({
      members,
      decision: { reason: /[SD]/.test(states[Number(member[1])] ?? '') ? 'HashMismatch' : 'Healthy' },
    }),
  };
  let isStopped = false;
  const request = { member: 'm0', others: members.slice(1).map(({ name }) => name), replacementProblem };
  const why = await stopIfSafe(request, queries, async () => {
    isStopped = true;
  });
  assert.equal(isStopped, why === undefined);
  return why ?? 'stopped';
}

for (const [states, expected] of Object.entries({
  sss: /stopped/,
  '-ss': /stopped/,
  '--sss': /stopped/,
  lsss: /stopped/,
  s: /only copy/,
  ss: /a quorum needs 2 of the 2 voters, and only m1 would serve/,
  's-s': /a quorum needs 2 of the 3 voters/,
  '---': /no other member serves/,
  's-sss': /wait for m1 to serve/,
  ssS: /m2 reports HashMismatch, so m0 might have the only correct data/,
  Dss: /m0 reports HashMismatch/,
})) {
  test(`replacing the first member of ${states}`, async () => assert.match(await attempt(states), expected));
}

test('a member is not replaced if its replacement could not start', async () => {
  assert.match(await attempt('sss', 'the image is missing'), /the image is missing/);
});
