import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSteps } from '../../../src/playground/demo/demo-steps.ts';
import fc from '../../support/fast-check.ts';

function invalidIn(text: string): string {
  const parsed = parseSteps(text);
  assert.ok('invalid' in parsed, `${text} was accepted`);
  return parsed.invalid;
}

test('parses every kind of step', () => {
  const text =
    'form, scale:5,hibernate,kill:leader,kill-agent:follower,freeze:0,wipe:2,delete-pod:8,roll,wait:10,backup,delete,restore,restore:4711,recover';
  assert.deepEqual(parseSteps(text), [
    { kind: 'form', text: 'form' },
    { kind: 'scale', replicas: 5, text: 'scale:5' },
    { kind: 'scale', replicas: 0, text: 'hibernate' },
    { kind: 'kill', container: 'etcd', who: 'leader', text: 'kill:leader' },
    { kind: 'kill', container: 'agent', who: 'follower', text: 'kill-agent:follower' },
    { kind: 'freeze', who: 0, text: 'freeze:0' },
    { kind: 'wipe', who: 2, text: 'wipe:2' },
    { kind: 'delete-pod', who: 8, text: 'delete-pod:8' },
    { kind: 'roll', text: 'roll' },
    { kind: 'wait', seconds: 10, text: 'wait:10' },
    { kind: 'backup', text: 'backup' },
    { kind: 'delete', text: 'delete' },
    { kind: 'restore', revision: undefined, text: 'restore' },
    { kind: 'restore', revision: 4711n, text: 'restore:4711' },
    { kind: 'recover', text: 'recover' },
  ]);
});

test('names the invalid step, and explains what is valid', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['form,scale:12', /^step 2, "scale:12": .*0 to 9\.$/],
    ['scale:05', /^step 1, "scale:05": .*0 to 9\.$/],
    ['scale:', /^step 1, "scale:": .*0 to 9\.$/],
    ['scale', /^step 1, "scale": .*scale:5\.$/],
    ['kill', /^step 1, "kill": .*kill:leader\.$/],
    ['wipe:9', /^step 1, "wipe:9": .*leader, follower.*0 to 8\.$/],
    ['wait:1e3', /^step 1, "wait:1e3": .*0 to 3600\.$/],
    ['roll:1', /^step 1, "roll:1": .*no value/],
    ['backup:x', /^step 1, "backup:x": .*no value/],
    ['delete:app/', /^step 1, "delete:app\/": .*no value/],
    ['restore:0', /^step 1, "restore:0": .*must be a revision/],
    ['restore:now', /^step 1, "restore:now": .*must be a revision/],
    ['form,,roll', /^step 2, "": .*empty/],
  ];
  for (const [text, expected] of cases) {
    assert.match(invalidIn(text), expected);
  }
  assert.match(invalidIn('jump:2'), /^step 1, "jump:2": .*form, scale:N, .*\.$/);
});

test('rejects a list that is too long', () => {
  assert.match(invalidIn(Array(201).fill('roll').join()), /\b201 steps.*\b200\b/);
});

test('never throws, and returns steps whose text parses to the same steps', () => {
  const word = fc.constantFrom(
    'form',
    'scale:3',
    'kill:leader',
    'wipe:1',
    'roll',
    'wait:0',
    'restore',
    'restore:2',
    'recover',
    'x',
    'scale:-1',
  );
  const list = fc.array(word, { minLength: 1, maxLength: 8 }).map((words) => words.join());
  fc.assert(
    fc.property(fc.oneof(fc.string(), list), (text) => {
      const parsed = parseSteps(text);
      if (!('invalid' in parsed)) {
        assert.deepEqual(parseSteps(parsed.map((step) => step.text).join()), parsed);
      }
    }),
  );
});
