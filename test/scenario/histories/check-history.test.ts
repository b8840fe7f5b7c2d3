import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { temporaryFolder } from '../support/cluster-fixture.ts';
import { checkHistory } from './check-history.ts';
import type { Answer, Operation, Request } from './operation.ts';

const key = 'k';
const put = (value: string): Request => ({ kind: 'put', key, value });
const cas = (expected: string | null, value: string): Request => ({ kind: 'cas', key, value, expected });
const get: Request = { kind: 'get', key };
const remove: Request = { kind: 'delete', key };

/** Each step starts after the response to the previous step. A `lost` response never arrives. */
const CASES: Readonly<
  Record<string, { readonly can: boolean; readonly steps: readonly (readonly [Request, Answer | 'lost'])[] }>
> = {
  'each response returns the previous value': {
    can: true,
    steps: [
      [put('1'), { was: null }],
      [cas('1', '2'), { was: '1', done: true }],
      [cas('1', '3'), { was: '2', done: false }],
      [remove, { was: '2' }],
      [cas(null, '4'), { was: null, done: true }],
      [get, { was: '4' }],
    ],
  },
  'a compare-and-swap fails although its comparison is true': {
    can: false,
    steps: [
      [put('1'), { was: null }],
      [cas('1', '2'), { was: '1', done: false }],
    ],
  },
  'a write without a response takes effect late': {
    can: true,
    steps: [
      [put('1'), 'lost'],
      [get, { was: null }],
      [get, { was: '1' }],
    ],
  },
  'a write without a response takes effect twice': {
    can: false,
    steps: [
      [put('1'), 'lost'],
      [put('2'), { was: '1' }],
      [get, { was: '1' }],
    ],
  },
  'a write is read before it was sent': {
    can: false,
    steps: [
      [get, { was: '1' }],
      [put('1'), 'lost'],
    ],
  },
  'two deletes without a response take effect at different times': {
    can: true,
    steps: [
      [remove, 'lost'],
      [remove, 'lost'],
      [put('1'), { was: null }],
      [get, { was: null }],
      [put('2'), { was: null }],
      [get, { was: null }],
    ],
  },
  'one delete without a response takes effect twice': {
    can: false,
    steps: [
      [remove, 'lost'],
      [put('1'), { was: null }],
      [get, { was: null }],
      [put('2'), { was: null }],
      [get, { was: null }],
    ],
  },
};

describe('the linearizability checker', () => {
  for (const [name, { can, steps }] of Object.entries(CASES)) {
    it(`${can ? 'accepts' : 'rejects'} a history in which ${name}`, async (t) => {
      const history = steps.map(([request, answer], index): Operation => {
        const operation = { ...request, client: index, call: 2 * index };
        return answer === 'lost' ? operation : { ...operation, ...answer, return: 2 * index + 1 };
      });
      const { isLinearizable, explanation } = await checkHistory(
        history,
        { folder: temporaryFolder(t), name: 'history' },
        t.signal,
      );
      assert.equal(isLinearizable, can, explanation);
    });
  }
});
