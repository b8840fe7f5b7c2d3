import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { lstatSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { agentSidecar, pipeInitContainer } from '../../src/resources/agent-container.ts';
import { GATE_PATH } from '../../src/resources/container-paths.ts';
import { aGate } from '../support/gate-fixture.ts';
import { aResolvedSpec, someSettings } from './resolved-spec-fixture.ts';

const PIPE_CONTAINER = pipeInitContainer(someSettings(), { own: undefined, etcd: undefined });

/** Runs the Pod's pipe command with the pipe at `path`. */
async function makePipe(path: string): Promise<void> {
  const [program = '', ...args] = PIPE_CONTAINER.command ?? [];
  await promisify(execFile)(
    program,
    args.map((text) => text.replaceAll(GATE_PATH, path)),
  );
}

function createTempDirectory(context: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'pipe-'));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

describe('the command that creates the pipe', () => {
  it('creates the pipe, and leaves an existing pipe unchanged', async (context) => {
    const path = join(createTempDirectory(context), 'etcd.yaml');
    await makePipe(path);
    const created = lstatSync(path);
    assert.ok(created.isFIFO());
    await makePipe(path);
    assert.equal(lstatSync(path).ino, created.ino);
  });

  it('succeeds when several instances run concurrently', async (context) => {
    const path = join(createTempDirectory(context), 'etcd.yaml');
    await Promise.all([makePipe(path), makePipe(path), makePipe(path)]);
    assert.ok(lstatSync(path).isFIFO());
  });

  it('succeeds when an agent starts concurrently', async (context) => {
    const { gate, path } = await aGate(context, 6);
    await Promise.all([gate.start(context.signal), makePipe(path), makePipe(path)]);
    assert.ok(lstatSync(path).isFIFO());
    assert.deepEqual(gate.state(), { kind: 'idle' });
  });

  it('fails if it cannot create the pipe, so that etcd never starts without it', async (context) => {
    await assert.rejects(makePipe(join(createTempDirectory(context), 'missing', 'etcd.yaml')));
  });

  it('is also the postStart hook of the native sidecar', () => {
    const { command } = PIPE_CONTAINER;
    assert.deepEqual(agentSidecar(aResolvedSpec()).lifecycle?.postStart, { exec: { command } });
  });
});
