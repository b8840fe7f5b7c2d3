import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { versionStep } from '../../src/model/version-step.ts';
import { version } from '../support/an-observed-cluster.ts';

const STEPS: readonly (readonly [from: string, to: string, expected: string])[] = [
  ['3.6.16', '3.6.16', 'none'],
  ['3.6.16', '3.6.17', 'allowed'],
  ['3.6.16', '3.6.15', 'allowed'],
  ['3.5.26', '3.6.16', 'allowed'],
  ['3.5.25', '3.6.16', '3.5.26 or newer first'],
  ['3.6.11', '3.7.3', 'allowed'],
  ['3.6.10', '3.7.3', '3.6.11 or newer first'],
  ['3.5.35', '3.7.3', 'set spec.version to a 3.6 first'],
  ['3.6.16', '3.5.35', 'restore a backup from before the upgrade'],
  ['3.7.3', '3.6.16', 'does not go back'],
  ['3.7.3', '3.8.0', 'none of the supported versions (3.5, 3.6, 3.7)'],
];

describe('a step from one version to another', () => {
  for (const [from, to, expected] of STEPS) {
    it(`${from} → ${to}: ${expected}`, () => {
      const step = versionStep(version(from), version(to));
      assert.ok(step.kind === expected || (step.kind === 'blocked' && step.message.includes(expected)));
    });
  }
});
