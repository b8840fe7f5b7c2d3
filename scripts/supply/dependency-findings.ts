import * as v from 'valibot';
import type { LockedPackage } from './lock-file.ts';

/**
 * The production packages that are allowed to have an install script, with the reason. No script is run (`allowScripts`
 * in package.json).
 */
export const INSTALL_SCRIPTS: Readonly<Record<string, string>> = {
  protobufjs: 'the script only warns about version ranges in the enclosing package.json',
};

const MANIFEST = v.object({
  dependencies: v.optional(v.record(v.string(), v.string()), {}),
  devDependencies: v.optional(v.record(v.string(), v.string()), {}),
  optionalDependencies: v.optional(v.record(v.string(), v.string()), {}),
});

const EXACT = /^\d+\.\d+\.\d+$/;
/** Exactly one SHA-512 digest, without a weaker digest that npm would also accept. */
const SHA512 = /^sha512-[A-Za-z0-9+/]{86}==$/;

/** Returns the declared and locked dependencies whose content could differ from what was reviewed. */
export function dependencyFindings(manifest: unknown, packages: readonly LockedPackage[]): readonly string[] {
  return [...looseVersions(manifest), ...packages.flatMap(problemsOf), ...unusedExceptions(packages)];
}

function looseVersions(manifest: unknown): readonly string[] {
  return Object.values(v.parse(MANIFEST, manifest)).flatMap((declared) =>
    Object.entries(declared)
      .filter(([, version]) => !EXACT.test(version))
      .map(([name, version]) => `${name} is declared as "${version}", which is not an exact version`),
  );
}

function problemsOf(found: LockedPackage): readonly string[] {
  const { name, version, folder, integrity, from, isDevelopment, hasInstallScript } = found;
  const problems: string[] = [];
  if (!folder.startsWith('node_modules/')) {
    problems.push('is a local directory');
  }
  if (!SHA512.test(integrity)) {
    problems.push('has no SHA-512 digest');
  }
  if (from !== '') {
    problems.push(`comes from ${from}`);
  }
  if (hasInstallScript && !isDevelopment && !Object.hasOwn(INSTALL_SCRIPTS, name)) {
    problems.push('has an install script');
  }
  return problems.map((problem) => `${name}@${version} ${problem}`);
}

function unusedExceptions(packages: readonly LockedPackage[]): readonly string[] {
  const used = new Set(packages.filter((each) => each.hasInstallScript).map(({ name }) => name));
  return Object.keys(INSTALL_SCRIPTS)
    .filter((name) => !used.has(name))
    .map((name) => `the exception for the install script of ${name} is unused`);
}
