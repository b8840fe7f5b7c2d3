import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { downloadRelease } from '../../../src/playground/install/download-release.ts';
import type { InstallDeps } from '../../../src/playground/install/etcd-binaries.ts';
import {
  anInstallFixture,
  aReleaseArchive,
  checksumLineOf,
  linesOf,
  serveFiles,
} from '../../support/fake-etcd-install.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';

const NAME = 'etcd-v3.6.16-linux-amd64.tar.gz';
const ARCHIVE_PATH = `/v3.6.16/${NAME}`;
const CHECKSUMS_PATH = '/v3.6.16/SHA256SUMS';

async function refusalOf(deps: InstallDeps, t: TestContext): Promise<string> {
  const answer = await downloadRelease('3.6.16', deps, t.signal);
  assert.ok('refused' in answer);
  assert.deepEqual(await readdir(deps.cacheDirectory).catch(() => []), []);
  return answer.refused;
}

test('installs an archive that matches the published checksum', async (t) => {
  const { deps, ...fixture } = await anInstallFixture(t);
  const archive = await aReleaseArchive({ deps, ...fixture }, '3.6.16');
  const checksums = `${'0'.repeat(64)}  etcd-v3.6.16-linux-arm64.tar.gz\n${checksumLineOf(archive, NAME)}`;
  const files = new Map([
    [ARCHIVE_PATH, archive],
    [CHECKSUMS_PATH, Buffer.from(checksums)],
  ]);
  const releaseBaseUrl = await serveFiles(t, files);
  const answer = await downloadRelease('3.6.16', { ...deps, releaseBaseUrl }, t.signal);
  assert.ok('etcd' in answer);
  assert.equal(answer.source, 'release');
  assert.deepEqual(await readdir(deps.cacheDirectory), ['3.6.16']);
  assert.deepEqual(await readdir(join(deps.cacheDirectory, '3.6.16')), ['etcd', 'etcdctl', 'etcdutl']);
  assert.deepEqual(linesOf(fixture.events), [
    `release step downloading ${NAME}`,
    `release step unpacking ${NAME}`,
  ]);
});

test('follows the redirects that GitHub uses for archives', async (t) => {
  const fixture = await anInstallFixture(t);
  const archive = await aReleaseArchive(fixture, '3.6.16');
  const store = await serveFiles(t, new Map([['/blob', archive]]));
  const files = new Map<string, string | { readonly location: string }>([
    [ARCHIVE_PATH, { location: `${store}/blob` }],
    [CHECKSUMS_PATH, checksumLineOf(archive, NAME)],
  ]);
  const releaseBaseUrl = await serveFiles(t, files);
  const answer = await downloadRelease('3.6.16', { ...fixture.deps, releaseBaseUrl }, t.signal);
  assert.ok('etcd' in answer);
});

test('uses the proxy from the environment', async (t) => {
  const fixture = await anInstallFixture(t);
  const requests: string[] = [];
  const proxy = createServer((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    response.writeHead(502).end();
  });
  proxy.on('connect', (request, socket) => {
    requests.push(`${request.method} ${request.url}`);
    socket.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
  });
  proxy.listen(0, '127.0.0.1');
  t.after(() => proxy.close());
  await new Promise((resolve) => proxy.once('listening', resolve));
  const address = proxy.address();
  assert.ok(typeof address === 'object' && address !== null);
  fixture.environment['HTTPS_PROXY'] = `http://127.0.0.1:${address.port}`;
  const deps = { ...fixture.deps, releaseBaseUrl: 'https://releases.invalid/etcd' };
  assert.match(await refusalOf(deps, t), /the download failed/);
  assert.deepEqual(requests, ['CONNECT releases.invalid:443']);
});

test('rejects an archive with the wrong checksum', async (t) => {
  const fixture = await anInstallFixture(t);
  const archive = await aReleaseArchive(fixture, '3.6.16');
  const checksums = checksumLineOf(Buffer.from('another'), NAME);
  const releaseBaseUrl = await serveFiles(
    t,
    new Map([
      [ARCHIVE_PATH, archive],
      [CHECKSUMS_PATH, Buffer.from(checksums)],
    ]),
  );
  assert.match(
    await refusalOf({ ...fixture.deps, releaseBaseUrl }, t),
    /SHA-256 of etcd-v3\.6\.16-linux-amd64\.tar\.gz .*\b[0-9a-f]{64}\b.*published.*\b[0-9a-f]{64}$/,
  );
});

test('rejects an archive that is not listed in SHA256SUMS', async (t) => {
  const fixture = await anInstallFixture(t);
  const archive = await aReleaseArchive(fixture, '3.6.16');
  const checksums = checksumLineOf(archive, `x${NAME}`);
  const releaseBaseUrl = await serveFiles(
    t,
    new Map([
      [ARCHIVE_PATH, archive],
      [CHECKSUMS_PATH, Buffer.from(checksums)],
    ]),
  );
  assert.match(
    await refusalOf({ ...fixture.deps, releaseBaseUrl }, t),
    new RegExp(`^SHA256SUMS .*no entry.* ${NAME}$`),
  );
});

test('fails if the release does not exist', async (t) => {
  const fixture = await anInstallFixture(t);
  const releaseBaseUrl = await serveFiles(t, new Map());
  assert.match(
    await refusalOf({ ...fixture.deps, releaseBaseUrl }, t),
    new RegExp(`${releaseBaseUrl}${CHECKSUMS_PATH} .*404$`),
  );
});

test('fails if the server is unreachable', async (t) => {
  const { deps } = await anInstallFixture(t);
  await using addresses = await claimLoopbackAddresses();
  const releaseBaseUrl = `http://${addresses.of(0)}:2379`;
  assert.match(await refusalOf({ ...deps, releaseBaseUrl }, t), /^the download failed: connect ECONNREFUSED/);
});

test('rejects a checksum file that exceeds the size limit', async (t) => {
  const fixture = await anInstallFixture(t);
  const releaseBaseUrl = await serveFiles(t, new Map([[CHECKSUMS_PATH, Buffer.alloc(65 * 1024)]]));
  assert.match(
    await refusalOf({ ...fixture.deps, releaseBaseUrl }, t),
    /SHA256SUMS is larger than 65536 bytes/,
  );
});

test('rejects an archive that tar cannot unpack', async (t) => {
  const fixture = await anInstallFixture(t);
  const archive = Buffer.from('no archive at all');
  const checksums = Buffer.from(checksumLineOf(archive, NAME));
  const releaseBaseUrl = await serveFiles(
    t,
    new Map([
      [ARCHIVE_PATH, archive],
      [CHECKSUMS_PATH, checksums],
    ]),
  );
  assert.match(await refusalOf({ ...fixture.deps, releaseBaseUrl }, t), /^tar failed\b/);
});

test('rejects binaries whose version differs from that of the archive', async (t) => {
  const fixture = await anInstallFixture(t);
  const archive = await aReleaseArchive(fixture, '3.6.16', '3.6.15');
  const checksums = Buffer.from(checksumLineOf(archive, NAME));
  const releaseBaseUrl = await serveFiles(
    t,
    new Map([
      [ARCHIVE_PATH, archive],
      [CHECKSUMS_PATH, checksums],
    ]),
  );
  assert.match(await refusalOf({ ...fixture.deps, releaseBaseUrl }, t), /etcd is version 3\.6\.15$/);
});

test('downloads nothing on a platform that has no etcd archive', async (t) => {
  const { deps, events } = await anInstallFixture(t);
  const refused = 'there is no release archive for darwin on arm64';
  assert.equal(await refusalOf({ ...deps, platform: 'darwin', arch: 'arm64' }, t), refused);
  assert.match(await refusalOf({ ...deps, arch: 'mips' }, t), /for linux on mips/);
  assert.deepEqual(events, []);
});
