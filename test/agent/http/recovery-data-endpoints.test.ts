import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { downloadDataDirectory } from '../../../src/adapters/transfer/download-data-directory.ts';
import { RecoveryDataEndpoints } from '../../../src/agent/http/recovery-data-endpoints.ts';

it('a recovery never copies the data of another member that now has the address of the survivor', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quorate-held-'));
  for (const file of ['snap/db', 'wal/0000000000000000-0000000000000000.wal']) {
    mkdirSync(join(folder.path, 'data/member', file, '..'), { recursive: true });
    writeFileSync(join(folder.path, 'data/member', file), 'of demo-1');
  }
  const endpoints = new RecoveryDataEndpoints('demo-1');
  endpoints.offer(join(folder.path, 'data'));
  await using server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://agent');
    void endpoints.answer(pathname, searchParams.get('member'), response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');

  const url = `http://127.0.0.1:${Object(server.address()).port}`;
  const options = { identity: undefined, checkFreeSpace: async () => undefined };
  const copy = (member: string) =>
    downloadDataDirectory({ url, member }, join(folder.path, 'copy'), options, t.signal);
  await assert.rejects(copy('demo-0'), /HTTP 409/);
  await copy('demo-1');
  assert.equal(readFileSync(join(folder.path, 'copy/member/snap/db'), 'utf8'), 'of demo-1');
});
