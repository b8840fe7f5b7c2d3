import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkVersionChange } from '../../src/model/allowed-version-changes.ts';
import { version } from '../support/observed-objects-fixture.ts';

const STEPS: readonly (readonly [from: string, to: string, expected: string])[] = [
  ['3.6.16', '3.6.16', 'none'],
  ['3.6.16', '3.6.17', 'allowed'],
  ['3.6.16', '3.6.15', 'allowed'],
  ['3.5.26', '3.6.16', 'allowed'],
  ['3.5.25', '3.6.16', 'Set spec.version to 3.5.26 '],
  ['3.6.11', '3.7.3', 'allowed'],
  ['3.6.10', '3.7.3', 'Set spec.version to 3.6.11 '],
  ['3.5.35', '3.7.3', 'Set spec.version to a 3.6 '],
  ['3.6.16', '3.5.35', 'restore a backup'],
  ['3.7.3', '3.6.16', 'Set spec.version to 3.7.3 '],
  ['3.7.3', '3.8.0', '(3.5, 3.6, 3.7)'],
];

describe('a step from one version to another', () => {
  for (const [from, to, expected] of STEPS) {
    it(`${from} → ${to}: ${expected}`, () => {
      const step = checkVersionChange(version(from), version(to));
      assert.ok(step.kind === expected || (step.kind === 'blocked' && step.message.includes(expected)));
    });
  }
});
