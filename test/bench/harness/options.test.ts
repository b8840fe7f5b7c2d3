import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { Command, type Option } from 'commander';
import {
  etcdOption,
  jsonOption,
  onlyOption,
  parsePositiveNumber,
  runsOption,
} from '../../../bench/harness/options.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../src/model/etcd-version.ts';

const GROUPS = ['form', 'scale', 'settled'];

/** Returns the value that `option` has after `args` are parsed. */
function parse(option: Option, ...args: readonly string[]): unknown {
  const command = new Command().addOption(option).exitOverride();
  command.configureOutput({ writeErr: () => undefined });
  return command.parse(args, { from: 'user' }).getOptionValue(option.attributeName());
}

test('--only returns each group once, in the order in which the groups are measured', () => {
  assert.deepEqual(parse(onlyOption(GROUPS), '--only', 'settled, form,form'), ['form', 'settled']);
});

test('--only can be repeated', () => {
  assert.deepEqual(parse(onlyOption(GROUPS), '--only', 'settled', '--only', 'scale'), ['scale', 'settled']);
});

test('--only rejects an unknown group and lists the valid groups', () => {
  assert.throws(() => parse(onlyOption(GROUPS), '--only', 'form,speed'), /"speed".*form, scale, settled/);
});

test('--only rejects an empty list', () => {
  assert.throws(() => parse(onlyOption(GROUPS), '--only', ''), { code: 'commander.invalidArgument' });
});

test('--runs has a default and an upper limit', () => {
  assert.equal(parse(runsOption(5, 50)), 5);
  assert.equal(parse(runsOption(5, 50), '--runs', '50'), 50);
  assert.throws(() => parse(runsOption(5, 50), '--runs', '51'), { code: 'commander.invalidArgument' });
});

test('--etcd returns a parsed version, also by default', () => {
  assert.deepEqual(parse(etcdOption()), parseEtcdVersion(DEFAULT_ETCD_VERSION));
  assert.deepEqual(parse(etcdOption(), '--etcd', 'v3.5.35'), { major: 3, minor: 5, patch: 35 });
});

test('--json accepts "-" and rejects a directory', () => {
  assert.equal(parse(jsonOption(), '--json', '-'), '-');
  assert.throws(() => parse(jsonOption(), '--json', tmpdir()), { code: 'commander.invalidArgument' });
});

test('a positive number can be a fraction, but not zero, negative or text', () => {
  assert.equal(parsePositiveNumber('0.5'), 0.5);
  for (const text of ['0', '-1', '', 'many', 'Infinity']) {
    assert.throws(() => parsePositiveNumber(text), { code: 'commander.invalidArgument' }, text);
  }
});
