import assert from 'node:assert/strict';
import { closeSync, mkdirSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { openContainerLog } from '../../../src/playground/local/container-process.ts';
import { temporaryFolder } from '../../support/local-cluster-fixture.ts';

describe('the log of a container', () => {
  it('is rotated when it exceeds its limit, and one rotated file is kept', (t) => {
    const path = join(temporaryFolder(t), '0', 'etcd.log');
    const log = openContainerLog(path, 10);
    for (const text of ['first line\n', 'second line\n', 'third\n', 'fourth\n']) {
      log.write(text);
    }
    assert.equal(readFileSync(path, 'utf8'), 'third\nfourth\n');
    assert.equal(readFileSync(`${path}.1`, 'utf8'), 'second line\n');
  });

  it('is rotated while a process writes to it directly, and the process continues in the truncated file', (t) => {
    const path = join(temporaryFolder(t), 'etcd.log');
    const log = openContainerLog(path, 10);
    const descriptor = log.open() ?? assert.fail('it cannot be opened');
    writeSync(descriptor, 'a long first line\n');
    log.trim();
    writeSync(descriptor, 'short\n');
    log.trim();
    closeSync(descriptor);
    assert.equal(readFileSync(path, 'utf8'), 'short\n');
    assert.equal(readFileSync(`${path}.1`, 'utf8'), 'a long first line\n');
  });

  it("returns the tail of the latest process's output, and nothing from earlier processes", (t) => {
    const log = openContainerLog(join(temporaryFolder(t), 'etcd.log'), 20);
    log.write('of the first\n');
    const size = log.size();
    assert.equal(log.tailSince(size, 100), '');
    log.write('of the second\n');
    assert.equal(log.tailSince(size, 100), 'of the second\n');
    assert.equal(log.tailSince(size, 7), 'second\n');
    log.write('new\n');
    assert.equal(log.tailSince(size, 100), 'new\n');
  });

  it('appends to existing content', (t) => {
    const path = join(temporaryFolder(t), 'etcd.log');
    writeFileSync(path, 'before\n');
    openContainerLog(path).write(Buffer.from('after\n'));
    assert.equal(readFileSync(path, 'utf8'), 'before\nafter\n');
  });

  it('drops lines instead of failing, and resumes when it can', (t) => {
    const path = join(temporaryFolder(t), 'log', 'etcd.log');
    writeFileSync(dirname(path), 'a file instead of the directory');
    const log = openContainerLog(path);
    log.write('lost\n');
    rmSync(dirname(path));
    mkdirSync(dirname(path));
    log.write('kept\n');
    assert.equal(readFileSync(path, 'utf8'), 'kept\n');
  });
});
