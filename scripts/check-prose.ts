/**
 * Checks the text and the name of each file for words that this project does not use.
 *
 *     node scripts/check-prose.ts [PATH…]
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findDialect } from './prose/dialect.ts';

const ROOT = join(import.meta.dirname, '..');
/** The word list, its test and its documentation, and files that other programs wrote. */
const SKIPPED =
  /^(scripts\/prose\/|test\/architecture\/prose|docs\/contributing\/writing|test\/contract\/format-1-store\/|LICENSE|package-lock)/;

const listing = [
  'ls-files',
  '-z',
  '--cached',
  '--others',
  '--exclude-standard',
  '--',
  ...process.argv.slice(2),
];
const paths = execFileSync('git', listing, { cwd: ROOT, encoding: 'utf8' })
  .split('\0')
  .filter((path) => path !== '' && !SKIPPED.test(path) && existsSync(join(ROOT, path)));

const problems = paths.flatMap((path) => [
  ...findDialect(path).map(
    ({ words, replacement }) => `${path}: "${words}" in the file name: use ${replacement}`,
  ),
  ...findDialect(readFileSync(join(ROOT, path), 'utf8')).map(
    ({ line, words, replacement }) => `${path}:${line}: "${words}": use ${replacement}`,
  ),
]);
process.stderr.write(problems.map((problem) => `${problem}\n`).join(''));
process.exitCode = problems.length === 0 ? 0 : 1;
