import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { downloadDataDirectory } from '../../../src/adapters/transfer/download-data-directory.ts';
import { RecoveryDataEndpoints } from '../../../src/agent/http/recovery-data-endpoints.ts';
import { downloadFromSurvivor } from '../../../src/jobs/restore/build-from-surviving-member.ts';
import { systemClock } from '../../../src/runtime/clock.ts';

const OPTIONS = { identity: undefined, checkFreeSpace: async () => undefined };

/** Starts the endpoints of the agent of demo-1, which serve nothing until `offer` is called. */
async function startAgent(t: TestContext) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'quorate-held-'));
  t.after(() => folder.remove());
  for (const file of ['snap/db', 'wal/0000000000000000-0000000000000000.wal']) {
    mkdirSync(join(folder.path, 'data/member', file, '..'), { recursive: true });
    writeFileSync(join(folder.path, 'data/member', file), 'of demo-1');
  }
  const endpoints = new RecoveryDataEndpoints('demo-1');
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://agent');
    void endpoints.answer(pathname, searchParams.get('member'), response);
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');

  return {
    url: `http://127.0.0.1:${Object(server.address()).port}`,
    copy: join(folder.path, 'copy'),
    offer: () => endpoints.offer(join(folder.path, 'data')),
    copied: () => readFileSync(join(folder.path, 'copy/member/snap/db'), 'utf8'),
  };
}

it('a recovery never copies the data of another member that now has the address of the survivor', async (t) => {
  const { url, copy, offer, copied } = await startAgent(t);
  offer();

  await assert.rejects(downloadDataDirectory({ url, member: 'demo-0' }, copy, OPTIONS, t.signal), /HTTP 409/);
  await downloadDataDirectory({ url, member: 'demo-1' }, copy, OPTIONS, t.signal);
  assert.equal(copied(), 'of demo-1');
});

it('a recovery repeats a download that has failed', async (t) => {
  const { url, copy, offer, copied } = await startAgent(t);
  const clock = { ...systemClock, pause: async () => offer() };

  await downloadFromSurvivor({ url, member: 'demo-1' }, copy, { ...OPTIONS, clock }, t.signal);
  assert.equal(copied(), 'of demo-1');
});

it('a recovery gives up the download after 30 s, and at once if there is no space', async (t) => {
  const { url, copy, offer } = await startAgent(t);
  let nowMs = 0;
  const pause = async (ms: number) => {
    nowMs += ms;
  };
  const clock = { ...systemClock, nowMs: () => nowMs, pause };
  const download = (options = {}) =>
    downloadFromSurvivor({ url, member: 'demo-1' }, copy, { ...OPTIONS, clock, ...options }, t.signal);

  await assert.rejects(download(), /HTTP 409/);
  assert.equal(nowMs, 30_000);

  offer();
  await assert.rejects(download({ checkFreeSpace: async () => 'no space' }), /no space/);
  assert.equal(nowMs, 30_000);
});
