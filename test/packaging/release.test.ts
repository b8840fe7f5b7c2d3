/** Tests the preconditions of `make release`, and the artifacts that need neither Helm nor downloaded packages. */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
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
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parse } from 'yaml';
import { ARCHITECTURES, filesOfPackages, readPins } from '../../scripts/release/base-packages.ts';
import { checkReleasePreconditions, checkUncommittedChanges } from '../../scripts/release/preconditions.ts';
import { checkReleaseVersion } from '../../scripts/release/version.ts';
import { writePlugin } from '../../scripts/release/write-plugin.ts';

const ROOT = join(import.meta.dirname, '..', '..');

function aFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'release-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describe('a version', () => {
  it('is accepted if it is a semantic version', () => {
    for (const version of ['1.2.3', '0.0.0', '10.20.30', '1.2.3-rc.1', '1.2.3-alpha-2.x7']) {
      assert.equal(checkReleaseVersion(version), undefined, version);
    }
  });

  it('is rejected with an example if it is malformed, or is not valid as an image tag and a label value', () => {
    const invalid = ['', '1', '1.2', 'v1.2.3', '01.2.3', '1.2.3-01', '1.2.3-', '1.2.3-a..b', '1.2.3+build'];
    for (const version of [...invalid, '1.2.3-a-', ' 1.2.3', '1.2.3\n', `1.2.3-${'a'.repeat(60)}`]) {
      assert.match(checkReleaseVersion(version) ?? '', /make release VERSION=1\.2\.3/, version);
    }
  });
});

describe('a release', () => {
  it('requires a git repository without uncommitted changes', async (t) => {
    const root = aFolder(t);
    assert.match(checkUncommittedChanges(root) ?? '', /not a git repository.* clone/);
    execFileSync('git', ['init', '--quiet'], { cwd: root });
    assert.equal(checkUncommittedChanges(root), undefined);
    writeFileSync(join(root, 'a'), '');
    assert.match(
      checkUncommittedChanges(root) ?? '',
      /uncommitted changes in a\. .*git stash --include-untracked/,
    );
    writeFileSync(join(root, 'b'), '');
    assert.match(checkUncommittedChanges(root) ?? '', /uncommitted changes in a and 1 more\b/);
  });

  it('rejects an image repository with a tag, a digest or uppercase letters', async (t) => {
    const folder = join(aFolder(t), 'release');
    for (const repository of ['registry.example/quorate:1', 'quorate@sha256:00', 'Org/quorate', 'a b']) {
      const problem = checkReleasePreconditions({ version: '1.2.3', repository, root: ROOT, folder });
      assert.match(problem ?? '', /is not an image repository/, repository);
    }
  });

  it('does not overwrite an existing directory', async (t) => {
    const folder = aFolder(t);
    const problem = checkReleasePreconditions({ version: '1.2.3', root: ROOT, folder });
    assert.match(problem ?? '', /already exists.*DIR=/);
  });

  it('reports a missing tool in one sentence, and writes nothing', async (t) => {
    const folder = aFolder(t);
    const target = join(folder, 'target');
    const args = [join(ROOT, 'scripts', 'build-release.ts'), '--version=1.2.3', `--folder=${target}`];
    const { promise, resolve } = Promise.withResolvers<readonly [code: unknown, stderr: string]>();
    execFile(process.execPath, args, { env: { PATH: folder } }, (error, _stdout, stderr) =>
      resolve([error?.code ?? 0, stderr]),
    );
    const [code, stderr] = await promise;
    assert.equal(code, 2);
    assert.match(stderr, /^A release needs git, [^\n]+: install git\.\n$/);
    assert.ok(!existsSync(target));
  });
});

describe('the base of the released image', () => {
  it('has a pin for each package that it uses, and no other pins', () => {
    const pins = readPins(ROOT);
    for (const architecture of ARCHITECTURES) {
      const expected = Object.keys(filesOfPackages(architecture)).toSorted();
      assert.deepEqual(Object.keys(pins[architecture.name]).toSorted(), expected);
    }
  });
});

describe('the krew plugin', () => {
  const BUNDLE = 'dist/bin/kubectl-etcd.cjs';
  const OTHERS = ['bin/kubectl-etcd', 'bin/quorate', 'dist/THIRD_PARTY_LICENSES-KUBECTL-ETCD', 'LICENSE'];

  /** Writes the plugin for sources that consist of `files`, and returns the release directory. */
  async function writePluginFor(t: TestContext, files: readonly string[], url?: string): Promise<string> {
    const directory = aFolder(t);
    const [root, folder, scratch] = [
      join(directory, 'root'),
      join(directory, 'release'),
      join(directory, 'scratch'),
    ];
    for (const path of [folder, scratch, ...files.map((file) => dirname(join(root, file)))]) {
      mkdirSync(path, { recursive: true });
    }
    for (const file of files) {
      writeFileSync(join(root, file), file, { mode: file.startsWith('bin/') ? 0o755 : 0o644 });
    }
    const commit = { commit: '', epochSeconds: 0, created: '1970-01-01T00:00:00Z' };
    await writePlugin({ version: '1.2.3', root, folder, scratch, ...commit, helm: '', url });
    return folder;
  }

  it('is skipped, including its manifest, if the sources do not build it', async (t) => {
    assert.deepEqual(readdirSync(await writePluginFor(t, OTHERS)), []);
  });

  it('is an archive with executable launchers, and a manifest with its URL and digest', async (t) => {
    const folder = await writePluginFor(t, [BUNDLE, ...OTHERS], 'https://example.org/1.2.3/');
    const archive = join(folder, 'kubectl-etcd-1.2.3.tar.gz');
    const { metadata, spec } = parse(readFileSync(join(folder, 'krew.yaml'), 'utf8'));
    assert.deepEqual([metadata.name, spec.version], ['etcd', 'v1.2.3']);
    const [platform] = spec.platforms;
    assert.equal(platform.uri, 'https://example.org/1.2.3/kubectl-etcd-1.2.3.tar.gz');
    assert.equal(platform.sha256, createHash('sha256').update(readFileSync(archive)).digest('hex'));
    const listed = execFileSync('tar', ['--list', '--verbose', `--file=${archive}`], { encoding: 'utf8' });
    const programs = [...listed.matchAll(/^-rwxr-xr-x .* (\S+)$/gm)].map(([, path]) => path);
    assert.deepEqual(programs, ['bin/kubectl-etcd', 'bin/quorate']);
    assert.ok(programs.includes(platform.bin));
    assert.ok(listed.includes(` ${BUNDLE}\n`));
  });

  it('explains how to install from the local archive if no URL was specified', async (t) => {
    const folder = await writePluginFor(t, [BUNDLE, ...OTHERS]);
    const text = readFileSync(join(folder, 'krew.yaml'), 'utf8');
    assert.match(text, /--manifest=krew\.yaml --archive=kubectl-etcd-1\.2\.3\.tar\.gz\n/);
  });
});
