import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, it, type TestContext } from 'node:test';
import { writeFileDurably } from '../../../src/adapters/volume/write-file-durably.ts';

/** A script that keeps writing an increasing number, padded to 64 KiB, and prints each number, until it is killed. */
const WRITER = `
  import { writeFileDurably } from ${JSON.stringify(new URL('../../../src/adapters/volume/write-file-durably.ts', import.meta.url).href)};
  for (let number = 0; ; number++) {
    await writeFileDurably(process.argv[1], String(number).padEnd(65_536, '.'));
    process.stdout.write(number + '\\n');
  }
`;
const KILLS = 4;

function createTempDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-durably-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

describe('a file written durably', () => {
  it('is replaced completely, and is readable only by its owner', async (t) => {
    const path = join(createTempDirectory(t), 'file');
    await writeFileDurably(path, 'a long first text');
    await writeFileDurably(path, 'second');
    assert.equal(readFileSync(path, 'utf8'), 'second');
    assert.equal(statSync(path).mode & 0o777, 0o600);
  });

  it('ignores a temporary file left by a crash', async (t) => {
    const directory = createTempDirectory(t);
    writeFileSync(join(directory, 'file.tmp'), 'half of a much longer tex');
    await writeFileDurably(join(directory, 'file'), 'whole');
    assert.deepEqual(readdirSync(directory), ['file']);
    assert.equal(readFileSync(join(directory, 'file'), 'utf8'), 'whole');
  });

  it('keeps the old text and leaves no temporary file if the disk is full', async (t) => {
    const directory = createTempDirectory(t);
    const path = join(directory, 'file');
    await writeFileDurably(path, 'old');
    symlinkSync('/dev/full', `${path}.tmp`);
    await assert.rejects(writeFileDurably(path, 'new'), { code: 'ENOSPC' });
    assert.deepEqual(readdirSync(directory), ['file']);
    assert.equal(readFileSync(path, 'utf8'), 'old');
  });

  it('has a complete text, no older than the last acknowledged write, if its writer is killed', async (t) => {
    const path = join(createTempDirectory(t), 'file');
    for (let kill = 1; kill <= KILLS; kill++) {
      const acknowledged = await writeAndKill(path, kill * 3, t.signal);
      const text = readFileSync(path, 'utf8');
      assert.equal(text.length, 65_536);
      assert.match(text, /^[0-9]+\.+$/);
      assert.ok(Number.parseInt(text, 10) >= acknowledged, `${text.slice(0, 9)} after ${acknowledged}`);
    }
  });
});

/** Kills a writer after `writes` acknowledgments, and returns the last acknowledged number. */
async function writeAndKill(path: string, writes: number, signal: AbortSignal): Promise<number> {
  const writer = spawn(process.execPath, ['--input-type=module', '--eval', WRITER, path], {
    stdio: ['ignore', 'pipe', 'inherit'],
    signal,
  });
  writer.on('error', () => {});
  let last = -1;
  for await (const line of createInterface({ input: writer.stdout })) {
    last = Number(line);
    if (last >= writes) {
      writer.kill('SIGKILL');
    }
  }
  if (writer.exitCode === null && writer.signalCode === null) {
    await once(writer, 'exit');
  }
  return last;
}
