import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from './source-files.ts';

const ROOT = join(import.meta.dirname, '..', '..');

/** A link from a page in `docs/SECTION/` to a source file. The text of a link to a test is part of the test's title. */
export type ProofLink = { readonly words: string; readonly path: string };

/** Returns the links that leave `docs/`, with paths relative to the repository root. */
export function linksIn(text: string): readonly ProofLink[] {
  return [...text.matchAll(/\[([^\]]+)\]\(\.\.\/\.\.\/([^)#]+)\)/g)].map(([, words = '', path = '']) => ({
    words,
    path,
  }));
}

export function isTest({ path }: ProofLink): boolean {
  return path.startsWith('test/');
}

/** Returns the links to missing files, and the links to test files that do not contain the link text. */
export function brokenLinksIn(text: string): readonly ProofLink[] {
  return linksIn(text).filter(
    (link) =>
      !existsSync(join(ROOT, link.path)) || (isTest(link) && !readText(link.path).includes(link.words)),
  );
}
