/** What `make release` refuses, and the parts that need neither Helm nor packages from elsewhere. */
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
import { changesRefusal, releaseRefusal } from '../../scripts/release/refusals.ts';
import { versionRefusal } from '../../scripts/release/version.ts';
import { writePlugin } from '../../scripts/release/write-plugin.ts';

const ROOT = join(import.meta.dirname, '..', '..');

function aFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'release-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describe('a version', () => {
  it('is released when it is one', () => {
    for (const version of ['1.2.3', '0.0.0', '10.20.30', '1.2.3-rc.1', '1.2.3-alpha-2.x7']) {
      assert.equal(versionRefusal(version), undefined, version);
    }
  });

  it('is refused with what to write when it is none, or none that an image and a label can have', () => {
    const refused = ['', '1', '1.2', 'v1.2.3', '01.2.3', '1.2.3-01', '1.2.3-', '1.2.3-a..b', '1.2.3+build'];
    for (const version of [...refused, '1.2.3-a-', ' 1.2.3', '1.2.3\n', `1.2.3-${'a'.repeat(60)}`]) {
      assert.match(versionRefusal(version) ?? '', /make release VERSION=1\.2\.3/, version);
    }
  });
});

describe('a release', () => {
  it('is made of a commit and nothing else', async (t) => {
    const root = aFolder(t);
    assert.match((await changesRefusal(root)) ?? '', /no git repository: run it in a clone/);
    execFileSync('git', ['init', '--quiet'], { cwd: root });
    assert.equal(await changesRefusal(root), undefined);
    writeFileSync(join(root, 'a'), '');
    assert.match((await changesRefusal(root)) ?? '', /, and a changed since: commit that, or /);
    writeFileSync(join(root, 'b'), '');
    assert.match((await changesRefusal(root)) ?? '', /, and a and 1 more changed since: /);
  });

  it('rejects an image repository with a tag, a digest or uppercase letters', async (t) => {
    const folder = join(aFolder(t), 'release');
    for (const repository of ['registry.example/quorate:1', 'quorate@sha256:00', 'Org/quorate', 'a b']) {
      const refusal = await releaseRefusal({ version: '1.2.3', repository, root: ROOT, folder });
      assert.match(refusal ?? '', /is not an image repository/, repository);
    }
  });

  it('replaces nothing', async (t) => {
    const folder = aFolder(t);
    const refusal = await releaseRefusal({ version: '1.2.3', root: ROOT, folder });
    assert.match(refusal ?? '', /there already: delete it, or /);
  });

  it('names a tool that is missing, in one sentence, and writes nothing', async (t) => {
    const folder = aFolder(t);
    const target = join(folder, 'target');
    const args = [join(ROOT, 'scripts', 'build-release.ts'), '--version=1.2.3', `--folder=${target}`];
    const { promise, resolve } = Promise.withResolvers<readonly [code: unknown, stderr: string]>();
    execFile(process.execPath, args, { env: { PATH: folder } }, (error, _stdout, stderr) =>
      resolve([error?.code ?? 0, stderr]),
    );
    const [code, complaint] = await promise;
    assert.equal(code, 2);
    assert.match(complaint, /^A release needs git, [^\n]+: install git\.\n$/);
    assert.ok(!existsSync(target));
  });
});

describe('the base of the released image', () => {
  it('has a pin for each package of which it takes something, and no others', () => {
    const pins = readPins(ROOT);
    for (const architecture of ARCHITECTURES) {
      const wanted = Object.keys(filesOfPackages(architecture)).toSorted();
      assert.deepEqual(Object.keys(pins[architecture.name]).toSorted(), wanted);
    }
  });
});

describe('the krew plugin', () => {
  const BUNDLE = 'dist/bin/kubectl-etcd.cjs';
  const OTHERS = ['bin/kubectl-etcd', 'bin/quorate', 'dist/LICENSES-OF-OTHERS-KUBECTL-ETCD', 'LICENSE'];

  /** Of sources that consist of `files`. */
  async function writtenOf(t: TestContext, files: readonly string[], url?: string): Promise<string> {
    const place = aFolder(t);
    const [root, folder, scratch] = [join(place, 'root'), join(place, 'release'), join(place, 'scratch')];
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

  it('is left out, with no manifest that leads nowhere, where the sources build none', async (t) => {
    assert.deepEqual(readdirSync(await writtenOf(t, OTHERS)), []);
  });

  it('is an archive with launchers that run, and a manifest that has its address and digest', async (t) => {
    const folder = await writtenOf(t, [BUNDLE, ...OTHERS], 'https://example.org/1.2.3/');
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

  it('says how to install it from the folder where nobody has said where that is served', async (t) => {
    const folder = await writtenOf(t, [BUNDLE, ...OTHERS]);
    const text = readFileSync(join(folder, 'krew.yaml'), 'utf8');
    assert.match(text, /--manifest=krew\.yaml --archive=kubectl-etcd-1\.2\.3\.tar\.gz\n/);
  });
});
