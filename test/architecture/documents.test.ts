import assert from 'node:assert/strict';
import { existsSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { readText } from './source-files.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const MANUAL = globSync('docs/**/*.md', { cwd: ROOT });
const PAGES = [...MANUAL, ...globSync(['*.md', 'test/**/*.md', 'manifests/**/*.md'], { cwd: ROOT })];
const INDEX = 'docs/README.md';

/** The old paths of pages that have moved. A redirect page at each path keeps existing links working. */
const REDIRECTS = [
  'docs/operations.md',
  'docs/errors.md',
  'docs/backups.md',
  'docs/api.md',
  'docs/install/standalone.md',
];

/** The pages that the index must list. ADRs and runbooks are found through their directories. */
const GUIDES = MANUAL.filter(
  (page) => page !== INDEX && !REDIRECTS.includes(page) && !/^docs\/(adr|runbooks)\//.test(page),
);

/** A path or glob from the repository root. It can be part of a command. */
const SOURCE_PATH = /(?<=^|[\s=])(?:src|test|scripts|bench|docs|manifests)\/[\w./*{},-]*/g;

type Link = { readonly file: string; readonly anchor: string };

/** Returns the text of a page without fenced code, in which `#` starts a comment instead of a heading. */
function proseOf(page: string): string {
  return readText(page).replaceAll(/^ *```[\s\S]*?^ *```/gm, '');
}

/** Returns the links of a page to files in this repository, with paths from the repository root. */
function linksOf(page: string): readonly Link[] {
  return [...proseOf(page).matchAll(/\]\((?![a-z]+:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].map(
    ([, path = '', anchor = '']) => ({ file: path === '' ? page : join(dirname(page), path), anchor }),
  );
}

function headingsOf(page: string): readonly string[] {
  return [...proseOf(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading);
}

/** Returns the anchors that GitHub generates for headings, and the explicit anchors. */
function anchorsOf(page: string): readonly string[] {
  const generated = headingsOf(page).map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\- _]/gu, '')
      .replaceAll(' ', '-'),
  );
  return [...generated, ...[...proseOf(page).matchAll(/<a id="([^"]+)">/g)].map(([, id = '']) => id)];
}

/** Returns the repository paths in the inline code of a page. */
function sourcePathsOf(page: string): readonly string[] {
  return [...proseOf(page).matchAll(/`([^`]+)`/g)].flatMap(([, code = '']) => code.match(SOURCE_PATH) ?? []);
}

describe('the documentation', () => {
  it('has no broken links', () => {
    assert.ok(PAGES.includes('manifests/charts/etcd-operator/README.md'));
    const broken = PAGES.flatMap((page) =>
      linksOf(page)
        .filter(
          ({ file, anchor }) =>
            !existsSync(join(ROOT, file)) || (anchor !== '' && !anchorsOf(file).includes(anchor)),
        )
        .map(({ file, anchor }) => `${page} → ${file}#${anchor}`),
    );
    assert.deepEqual(broken, []);
  });

  it(`lists every page in ${INDEX}`, () => {
    const listed = linksOf(INDEX).map(({ file }) => file);
    assert.ok(GUIDES.length > 20, `${GUIDES.length} pages`);
    assert.deepEqual(
      GUIDES.filter((page) => !listed.includes(page)),
      [],
    );
  });

  it('keeps a redirect page at each old path', () => {
    assert.deepEqual(
      REDIRECTS.filter((page) => !MANUAL.includes(page)),
      [],
    );
  });

  it('names only source paths that exist', () => {
    const pages = ['CONTRIBUTING.md', 'test/e2e/README.md', 'manifests/standalone/README.md', ...MANUAL];
    const missing = pages.flatMap((page) =>
      sourcePathsOf(page)
        .filter((path) => globSync(path, { cwd: ROOT }).length === 0)
        .map((path) => `${page} → ${path}`),
    );
    assert.deepEqual(missing, []);
  });

  it('names every top-level source directory in CONTRIBUTING.md', () => {
    const named = sourcePathsOf('CONTRIBUTING.md');
    const directories = globSync('src/*', { cwd: ROOT, withFileTypes: true })
      .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules')
      .map(({ name }) => `src/${name}`);
    assert.ok(directories.length > 5, `${directories.length} directories`);
    assert.deepEqual(
      directories.filter((directory) => !named.includes(directory)),
      [],
    );
  });

  for (const term of ['troubleshoot', 'quickstart', 'migrat', 'PITR']) {
    it(`has a title or heading that a search for "${term}" finds`, () => {
      assert.ok(GUIDES.flatMap(headingsOf).some((heading) => new RegExp(term, 'i').test(heading)));
    });
  }
});
