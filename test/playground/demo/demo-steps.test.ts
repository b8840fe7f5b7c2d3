import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defaultSteps,
  memberCountAfter,
  parseSteps,
  planDemoSteps,
} from '../../../src/playground/demo/demo-steps.ts';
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

function plan(text: string, size: number): ReturnType<typeof planDemoSteps> {
  const steps = parseSteps(text);
  assert.ok(!('invalid' in steps));
  return planDemoSteps(steps, size);
}

function problem(text: string, size: number): string | undefined {
  const planned = plan(text, size);
  return 'invalid' in planned ? planned.invalid : undefined;
}

test('the default steps scale up, inject failures, scale down, hibernate and restart', () => {
  assert.deepEqual(
    defaultSteps(3).map((step) => step.text),
    [
      'form',
      'scale:5',
      'kill:leader',
      'wipe:follower',
      'scale:3',
      'scale:1',
      'scale:3',
      'hibernate',
      'scale:3',
      'roll',
    ],
  );
});

test('the default steps are valid for every size', () => {
  for (let size = 1; size <= 9; size++) {
    const steps = defaultSteps(size);
    assert.deepEqual(planDemoSteps(steps, size), steps, `size ${size}`);
  }
});

test('prepends the form step if it is missing', () => {
  const planned = plan('scale:5', 3);
  assert.ok(!('invalid' in planned));
  assert.deepEqual(
    planned.map((step) => step.text),
    ['form', 'scale:5'],
  );
});

test('rejects steps that are invalid for the cluster at that point', () => {
  const cases: readonly (readonly [string, number, RegExp])[] = [
    ['roll,form', 3, /^step 3, "form": .*first step/],
    ['form,kill:3', 3, /^step 2, "kill:3": .*ordinal.* 2\.$/],
    ['form,scale:1,kill:1', 3, /^step 3, "kill:1": .*ordinal.* 0\.$/],
    ['form,kill:follower', 1, /^step 2, "kill:follower": .*no follower/],
    ['form,hibernate,roll', 3, /^step 3, "roll": .*hibernated.*scale it up/],
    ['form,scale:0,kill:leader', 3, /^step 3, "kill:leader": .*hibernated.*scale it up/],
    ['form,hibernate,scale:1', 3, /^step 3, "scale:1": .*3 members.*at least 2\b/],
    ['form,wipe:0', 2, /^step 2, "wipe:0": .*lose the data.*size 2.*scale to 3/],
  ];
  for (const [text, size, expected] of cases) {
    assert.match(problem(text, size) ?? '', expected);
  }
});

test('allows a restore only if there is something to restore', () => {
  const cases: readonly (readonly [string, RegExp | undefined])[] = [
    ['backup,delete,restore', undefined],
    ['backup,restore:900', undefined],
    ['recover', undefined],
    ['backup,recover,restore:900', /^step 4, "restore:900": .*no backup/],
    ['scale:1,recover', /^step 3, "recover": .*majority.*size 1.*scale to 3/],
    ['backup,delete,restore,backup,delete,restore', undefined],
    ['delete,restore', /^step 3, "restore": .*no backup/],
    ['delete,backup,restore', /^step 4, "restore": .*nothing was deleted.*restore:5000/],
    ['backup,delete,restore,delete,restore', /^step 6, "restore": .*no backup/],
    ['backup,roll,backup', /^step 4, "backup": .*already running/],
    ['backup,hibernate,restore:900', /^step 4, "restore:900": .*hibernated.*scale it up/],
    ['hibernate,backup', /^step 3, "backup": .*hibernated.*scale it up/],
    ['hibernate,delete', /^step 3, "delete": .*hibernated.*scale it up/],
  ];
  for (const [text, expected] of cases) {
    assert.match(problem(text, 3) ?? 'valid', expected ?? /^valid$/, text);
  }
});

test('tracks the number of members of a hibernated cluster', () => {
  const sizeAfter = (text: string): number => {
    const steps = parseSteps(text);
    assert.ok(!('invalid' in steps));
    return memberCountAfter(steps, 3);
  };
  assert.equal(sizeAfter('form,hibernate'), 3);
  assert.equal(sizeAfter('form,scale:7,roll,hibernate,wait:1'), 7);
  assert.equal(problem('form,scale:5,hibernate,scale:3', 1), undefined);
});

test('accepts steps that are valid after the preceding steps', () => {
  assert.equal(problem('form,scale:5,kill:4,wipe:4,hibernate,scale:3,kill:2,wait:0,scale:0', 1), undefined);
});
