import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import type { LockedPackage } from './lock-file.ts';
import { mitText } from './mit-text.ts';

const NOTICE_FILE = /^(licen[cs]e|copying|notice)([.-]|$)/i;

/**
 * Returns the third-party notices for a bundle of `inputs`, which are paths relative to `root`. For each package that
 * contains an input, lists the name, version, license and license texts.
 * @throws Error if a package has no license text, or if an input belongs to no package in the lock file
 */
export function noticesOf(
  root: string,
  inputs: readonly string[],
  packages: readonly LockedPackage[],
): string {
  const used = new Set(inputs.filter((path) => path.includes('node_modules/')).map(ownerOf(packages)));
  return [...used]
    .toSorted((a, b) => (a.folder < b.folder ? -1 : 1))
    .map((each) => `${each.name} ${each.version} (${each.license})\n\n${textsOf(root, each, [...used])}`)
    .join(`\n${'-'.repeat(80)}\n\n`);
}

/** Returns a function that finds the package of a file. If packages are nested, the innermost package owns the file. */
function ownerOf(packages: readonly LockedPackage[]): (path: string) => LockedPackage {
  const byDepth = packages.toSorted((a, b) => b.folder.length - a.folder.length);
  return (path) => {
    const owner = byDepth.find(({ folder }) => path.startsWith(`${folder}/`));
    if (owner === undefined) {
      throw new Error(`${path} is in the bundle, but belongs to no package in the lock file`);
    }
    return owner;
  };
}

/**
 * Returns the license texts of a package. If it has none, uses the texts of another package from the same repository.
 */
function textsOf(root: string, own: LockedPackage, packages: readonly LockedPackage[]): string {
  const ownTexts = ownTextsOf(root, own);
  if (ownTexts !== '') {
    return ownTexts;
  }
  const { author, place } = originOf(root, own);
  const siblings = packages.filter(
    (each) => each.license === own.license && place !== undefined && originOf(root, each).place === place,
  );
  const texts = siblings.map((each) => ownTextsOf(root, each)).find((each) => each !== '');
  if (texts !== undefined) {
    return texts;
  }
  if (own.license !== 'MIT') {
    throw new Error(`${own.name} is in the bundle, but has no license text`);
  }
  return mitText(author ?? `the authors of ${own.name}`);
}

const packageSchema = v.object({
  author: v.optional(
    v.union([
      v.string(),
      v.pipe(
        v.object({ name: v.string() }),
        v.transform(({ name }) => name),
      ),
    ]),
  ),
  repository: v.optional(
    v.union([
      v.string(),
      v.pipe(
        v.object({ url: v.string() }),
        v.transform(({ url }) => url),
      ),
    ]),
  ),
});

function originOf(root: string, { folder }: LockedPackage) {
  const json: unknown = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  const { author, repository: place } = v.parse(packageSchema, json);
  return { author, place };
}

function ownTextsOf(root: string, { folder }: LockedPackage): string {
  return readdirSync(join(root, folder))
    .filter((file) => NOTICE_FILE.test(file))
    .toSorted()
    .map((file) => `${readFileSync(join(root, folder, file), 'utf8').trim()}\n`)
    .join('\n');
}
