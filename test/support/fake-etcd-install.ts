import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import type { InstallDeps, InstallEvent } from '../../src/playground/install/etcd-binaries.ts';

const run = promisify(execFile);

/** The system programs that the fake programs and tar need. The system's go is deliberately excluded. */
const TOOLS = ['sh', 'tar', 'gzip', 'sed', 'cat', 'chmod', 'sleep', 'mkfifo'];

/** An isolated environment for one test, which hides the machine's caches, etcd and go. */
export type InstallFixture = {
  readonly directory: string;
  /** A directory on the PATH, for a fake go. */
  readonly bin: string;
  readonly environment: Record<string, string>;
  readonly events: InstallEvent[];
  readonly deps: InstallDeps;
};

/** Creates an environment without ETCD_BIN, a cache, go or a network. It is removed after the test. */
export async function anInstallFixture(t: TestContext): Promise<InstallFixture> {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-install-'));
  t.after(() => rm(directory, { recursive: true }));
  const bin = join(directory, 'bin');
  await mkdir(bin);
  for (const tool of TOOLS) {
    await symlink((await run('which', [tool])).stdout.trim(), join(bin, tool));
  }
  const environment = { PATH: bin, XDG_CACHE_HOME: join(directory, 'cache') };
  const events: InstallEvent[] = [];
  const deps: InstallDeps = {
    environment,
    cacheDirectory: join(directory, 'cache', 'quorate', 'etcd'),
    // fetch rejects this port without connecting (WHATWG Fetch, "port blocking").
    releaseBaseUrl: 'http://127.0.0.1:1',
    platform: 'linux',
    arch: 'x64',
    report: (event) => events.push(event),
  };
  return { directory, bin, environment, events, deps };
}

/** Formats each event as a line, such as `go-build step building …`, `cache refused …` or `release found`. */
export function linesOf(events: readonly InstallEvent[]): readonly string[] {
  return events.map((event) => {
    const detail = event.kind === 'step' ? ` ${event.text}` : event.kind === 'refused' ? ` ${event.why}` : '';
    return `${event.source} ${event.kind}${detail}`;
  });
}

/** Writes etcd, etcdctl and etcdutl scripts that print `version`. */
export async function writeFakeEtcd(directory: string, version: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeScript(join(directory, 'etcd'), `echo "etcd Version: ${version}"; echo "Go OS/Arch: fake"`);
  await writeScript(join(directory, 'etcdctl'), `echo "etcdctl version: ${version}"`);
  await writeScript(join(directory, 'etcdutl'), `echo "etcdutl version: ${version}"`);
}

/**
 * Writes a fake go. Its `build` first runs `before` in the build directory, and then writes scripts to the `-o`
 * directory that print the version that go.mod requires.
 */
export async function writeFakeGo(fixture: InstallFixture, before = ''): Promise<void> {
  const lines = [
    'if [ "$1" = version ]; then echo "go version go9.9 fake"; exit 0; fi',
    `echo "$* CGO_ENABLED=$CGO_ENABLED" >> '${join(fixture.directory, 'go-calls')}'`,
    before,
    'while [ "$1" != -o ]; do shift; done',
    "version=$(sed -n 's/.*etcd.server.v3 v//p' go.mod)",
    'say() { printf \'#!/bin/sh\\necho "%s %s"\\n\' "$2" "$version" > "$1"; chmod +x "$1"; }',
    'say "$2/server" "etcd Version:"',
    'say "$2/etcdctl" "etcdctl version:"',
    'say "$2/etcdutl" "etcdutl version:"',
  ];
  await writeScript(join(fixture.bin, 'go'), lines.join('\n'));
}

/** Returns the arguments of each build call to the fake go. */
export async function goCallsOf(fixture: InstallFixture): Promise<readonly string[]> {
  const text = await readFile(join(fixture.directory, 'go-calls'), 'utf8').catch(() => '');
  return text.split('\n').filter((line) => line !== '');
}

export async function writeScript(path: string, body: string): Promise<void> {
  await writeFile(path, `#!/bin/sh\n${body}\n`);
  await chmod(path, 0o755);
}

/** Returns a release archive for `version`, with fake programs that print `printedVersion`. */
export async function aReleaseArchive(
  fixture: InstallFixture,
  version: string,
  printedVersion = version,
): Promise<Uint8Array> {
  const name = `etcd-v${version}-linux-amd64`;
  const parent = await mkdtemp(join(fixture.directory, 'release-'));
  await writeFakeEtcd(join(parent, name), printedVersion);
  await writeFile(join(parent, name, 'README.md'), 'not wanted');
  await run('tar', ['-czf', join(parent, 'archive'), '-C', parent, name]);
  return readFile(join(parent, 'archive'));
}

/** Returns a line of SHA256SUMS. */
export function checksumLineOf(bytes: Uint8Array, name: string): string {
  return `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`;
}

/** Serves `files` by path until the test ends, and returns the base URL. A value can also be a redirect. */
export async function serveFiles(
  t: TestContext,
  files: ReadonlyMap<string, Uint8Array | string | { readonly location: string }>,
): Promise<string> {
  const server = createServer((request, response) => {
    const file = files.get(request.url ?? '');
    if (file === undefined) {
      response.writeHead(404).end();
    } else if (typeof file === 'object' && 'location' in file) {
      response.writeHead(302, file).end();
    } else {
      response.end(file);
    }
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const address = server.address();
  if (address === null || typeof address === 'string') {
    throw new Error('no TCP address');
  }
  return `http://127.0.0.1:${address.port}`;
}
