import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import type { RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { moveToDataDirectory } from '../../../src/adapters/volume/move-data-directory.ts';
import { fetchRestored } from '../../../src/agent/act/apply-volume-decision.ts';
import type { RestoredDataLocation } from '../../../src/model/restored-data-location.ts';
import { refusingOrigin, serveHttp, serveTcp } from '../../support/http-origin.ts';

const FILES = { 'member/snap/db': 'all the keys', 'member/wal/0-0.wal': 'a log' };
const LIST = JSON.stringify(
  Object.entries(FILES).map(([path, text]) => ({ path, bytes: text.length, sha256: digestOf(text) })),
);

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Serves these files. `serve` overrides the handling of file requests. */
async function aSource(t: TestContext, serve?: RequestListener): Promise<RestoredDataLocation> {
  const files = new Map(Object.entries(FILES).map(([path, text]) => [`/files/${path}`, text]));
  const url = await serveHttp(t, (request, response) => {
    if (request.url === '/list') {
      response.end(LIST);
    } else if (serve === undefined) {
      response.end(files.get(request.url ?? ''));
    } else {
      serve(request, response);
    }
  });
  return { generation: 2, url, listSha256: digestOf(LIST) };
}

function aVolume(t: TestContext): string {
  const volume = mkdtempSync(join(tmpdir(), 'quorate-fetch-'));
  t.after(() => rmSync(volume, { recursive: true, force: true }));
  return volume;
}

/** Returns options for a download without TLS and with enough free space. */
function into(volume: string) {
  return { volume, identity: undefined, checkFreeSpace: async () => undefined };
}

describe('fetching the data of a backup', () => {
  it('puts all files on the volume, replacing anything that a killed agent left', async (t) => {
    const volume = aVolume(t);
    mkdirSync(join(volume, 'restored', 'member', 'snap'), { recursive: true });
    writeFileSync(join(volume, 'restored', 'member', 'snap', 'db'), 'all the');
    writeFileSync(join(volume, 'restored', 'stray'), '');
    const source = await aSource(t);
    const place = `restored/${source.listSha256}`;
    assert.deepEqual(await fetchRestored(source, into(volume), t.signal), { kind: 'fetched', place });
    assert.deepEqual(readdirSync(join(volume, 'restored')), [source.listSha256]);
    for (const [path, text] of Object.entries(FILES)) {
      assert.equal(readFileSync(join(volume, place, path), 'utf8'), text);
    }
  });

  it('needs no server if the files are already there, until they have been installed', async (t) => {
    const [volume, source] = [aVolume(t), await aSource(t)];
    const unreachable = { ...source, url: 'no address' };
    const fetched = await fetchRestored(source, into(volume), t.signal);
    assert.deepEqual(await fetchRestored(unreachable, into(volume), t.signal), fetched);

    await moveToDataDirectory(volume, Object(fetched).place);
    await assert.rejects(fetchRestored(unreachable, into(volume), t.signal));
  });

  it('writes nothing if space is insufficient, and deletes leftovers before checking', async (t) => {
    const volume = aVolume(t);
    mkdirSync(join(volume, 'restored'));
    const checks: [number, readonly string[]][] = [];
    const checkFreeSpace = async (bytes: number): Promise<string> => {
      checks.push([bytes, readdirSync(volume)]);
      return 'It is full.';
    };
    const fetched = await fetchRestored(await aSource(t), { ...into(volume), checkFreeSpace }, t.signal);
    assert.deepEqual(fetched, { kind: 'no-room', why: 'It is full.' });
    assert.deepEqual(checks, [[Object.values(FILES).join('').length, []]]);
    assert.deepEqual(readdirSync(volume), []);
  });

  it('times out if the server stops sending, so that the source is read again', async (t) => {
    const options = { ...into(aVolume(t)), idleMsMax: 50 };
    const mute = { ...(await aSource(t)), url: await serveTcp(t) };
    await assert.rejects(fetchRestored(mute, options, t.signal), /no data for 0\.05 s/);
    const stuck = await aSource(t, (_request, response) => {
      response.writeHead(200);
      response.write('all');
    });
    await assert.rejects(fetchRestored(stuck, options, t.signal), /no data for 0\.05 s/);
  });

  it('fails if the server is down, serves different data, or truncates a file', async (t) => {
    const volume = aVolume(t);
    const source = await aSource(t);
    const gone = { ...source, url: await refusingOrigin() };
    await assert.rejects(fetchRestored(gone, into(volume), t.signal), /ECONNREFUSED/);
    const changed = { ...source, listSha256: 'a'.repeat(64) };
    await assert.rejects(fetchRestored(changed, into(volume), t.signal), /does not match the digest/);
    assert.equal(existsSync(join(volume, 'restored')), false);
    const short = await aSource(t, (_request, response) => void response.end('all'));
    await assert.rejects(fetchRestored(short, into(volume), t.signal), /3 of 12 bytes/);
    assert.deepEqual(await fetchRestored(source, into(volume), t.signal), {
      kind: 'fetched',
      place: `restored/${source.listSha256}`,
    });
  });
});
