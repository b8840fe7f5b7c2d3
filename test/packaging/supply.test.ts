/** Tests the reports about third-party packages: licenses, notices and the bill of materials. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { licenseFindings, licenseList } from '../../scripts/supply/licenses.ts';
import { readLockFile } from '../../scripts/supply/lock-file.ts';
import { noticesOf } from '../../scripts/supply/notices.ts';
import { aLockedPackage } from '../support/locked-package-fixture.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const SHIPPED = readLockFile(ROOT).filter(({ isDevelopment }) => !isDevelopment);

async function aFolder(t: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'supply-'));
  t.after(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

describe('the licenses of shipped packages', () => {
  it('are all approved or have an exception', () => {
    assert.deepEqual(licenseFindings(SHIPPED), []);
  });

  it('are reported if they are not approved, and unused exceptions are also reported', () => {
    const exempt = ['argparse PSF-2.0', 'stream-buffers Unlicense'].map((each) => {
      const [name = '', license = ''] = each.split(' ');
      return aLockedPackage({ name, license });
    });
    for (const license of [
      'GPL-3.0-only',
      'MIT OR GPL-3.0',
      'SEE LICENSE IN x',
      'UNLICENSED',
      'PSF-2.0',
      '',
    ]) {
      const findings = licenseFindings([aLockedPackage({ license }), ...exempt]);
      assert.equal(findings.length, 1, license);
      assert.match(findings.join(), /^a@1\.0\.0 /);
      assert.ok(findings.join().includes(`"${license}"`), license);
    }
    const unused = licenseFindings(exempt.slice(1));
    assert.equal(unused.length, 1);
    assert.match(unused.join(), /exception .*argparse PSF-2\.0.* unused/);
  });

  it('are listed once for each version, in order', () => {
    const packages = [
      aLockedPackage({ name: 'b' }),
      aLockedPackage({ version: '2.0.0', license: 'ISC' }),
      aLockedPackage(),
      aLockedPackage({ folder: 'node_modules/b/node_modules/a' }),
    ];
    assert.equal(licenseList(packages), 'a 1.0.0 MIT\na 2.0.0 ISC\nb 1.0.0 MIT\n');
  });
});

describe('the bill of materials', () => {
  it('is reproducible, and mentions neither a registry nor this checkout', async (t) => {
    const [first, second] = await Promise.all([buildSbom(await aFolder(t)), buildSbom(await aFolder(t))]);
    assert.deepEqual(first, second);
    const [, sbom = ''] = first;
    assert.equal(JSON.parse(sbom).metadata.component.name, 'quorate');
    assert.doesNotMatch(sbom, /registry|distribution|serialNumber|timestamp/);
    assert.ok(!sbom.includes(ROOT));
  });

  it('lists the same packages as the license list, including every bundled package', async (t) => {
    const [list = '', sbom = ''] = await buildSbom(await aFolder(t));
    const inSbom = JSON.parse(sbom).components.map((each: { 'bom-ref': string }) => each['bom-ref']);
    const listed = list.trim().split('\n').map(packageAt);
    assert.deepEqual(listed.toSorted(), [...new Set<string>(inSbom)].toSorted());
    assert.deepEqual(
      (await bundledPackages()).filter((each) => !listed.includes(each)),
      [],
    );
  });
});

/** Converts a `name version license` line to `name@version`. */
function packageAt(line: string): string {
  return line.split(' ').slice(0, 2).join('@');
}

async function bundledPackages(): Promise<readonly string[]> {
  const notices = await readFile(join(ROOT, 'dist', 'THIRD_PARTY_LICENSES'), 'utf8');
  return notices.split(/^-{80}\n\n/m).map(packageAt);
}

/** Runs the script of `make sbom`, and returns the contents of its files, sorted by file name. */
async function buildSbom(folder: string): Promise<readonly string[]> {
  await promisify(execFile)(process.execPath, [join(ROOT, 'scripts', 'build-sbom.ts'), folder]);
  const names = (await readdir(folder)).toSorted();
  assert.deepEqual(names, ['licences.txt', 'sbom.cdx.json']);
  return Promise.all(names.map((name) => readFile(join(folder, name), 'utf8')));
}

describe('the third-party notices of a bundle', () => {
  const inner = aLockedPackage({
    name: 'inner',
    folder: 'node_modules/a/node_modules/inner',
    license: 'ISC',
  });
  const packages = [aLockedPackage(), inner, aLockedPackage({ name: 'unused' })];

  async function installed(t: TestContext, files: Readonly<Record<string, string>>): Promise<string> {
    const root = await aFolder(t);
    for (const [path, text] of Object.entries(files)) {
      await mkdir(join(root, path, '..'), { recursive: true });
      await writeFile(join(root, path), text);
    }
    return root;
  }

  it('include all license texts of the innermost package of each bundled file', async (t) => {
    const root = await installed(t, {
      'node_modules/a/LICENSE': 'Of a.\n',
      'node_modules/a/NOTICE.txt': 'By us.',
      'node_modules/a/licenses.js': 'code',
      'node_modules/a/node_modules/inner/licence.md': 'Of inner.',
    });
    const inputs = ['src/main.ts', 'node_modules/a/x.js', 'node_modules/a/node_modules/inner/y.js'];
    const rule = '-'.repeat(80);
    assert.equal(
      noticesOf(root, inputs, packages),
      `a 1.0.0 (MIT)\n\nOf a.\n\nBy us.\n\n${rule}\n\ninner 1.0.0 (ISC)\n\nOf inner.\n`,
    );
  });

  it('use the text of another package from the same repository if a package has none', async (t) => {
    const repository = { url: 'https://git.example/all' };
    const root = await installed(t, {
      'node_modules/a/package.json': JSON.stringify({ repository }),
      'node_modules/b/package.json': JSON.stringify({ repository }),
      'node_modules/b/LICENSE': 'Of both.',
    });
    const both = [aLockedPackage(), aLockedPackage({ name: 'b', folder: 'node_modules/b' })];
    const notices = noticesOf(root, ['node_modules/a/x.js', 'node_modules/b/y.js'], both);
    assert.match(notices, /^a 1\.0\.0 \(MIT\)\n\nOf both\.\n/);
  });

  it('fail if a license text is missing, except for MIT, which has a standard text', async (t) => {
    const root = await installed(t, { 'node_modules/a/package.json': '{"author":"Ann"}' });
    assert.match(noticesOf(root, ['node_modules/a/x.js'], packages), /Copyright .*Ann/);
    assert.throws(
      () => noticesOf(root, ['node_modules/a/x.js'], [aLockedPackage({ license: 'ISC' })]),
      /^Error: a is in the bundle.* no license text/,
    );
  });

  it('fail if a bundled file belongs to no package', () => {
    assert.throws(
      () => noticesOf('/', ['node_modules/other/x.js'], packages),
      /node_modules\/other\/x\.js .*no package/,
    );
  });

  it('in the image cover the bundled packages', async () => {
    const names = (await bundledPackages()).map((each) => each.replace(/@[^@]*$/, ''));
    for (const name of ['etcd3', '@grpc/grpc-js', 'protobufjs', 'valibot', 'pino']) {
      assert.ok(names.includes(name), name);
    }
  });
});
