import type { LockedPackage } from './lock-file.ts';

/**
 * These licenses require at most that their notice is included, and impose no conditions on the software that bundles
 * them.
 */
const LICENSES_ALLOWED: ReadonlySet<string> = new Set([
  '0BSD',
  'Apache-2.0',
  'BSD-2-Clause',
  'BSD-3-Clause',
  'ISC',
  'MIT',
]);

/** The packages that are accepted under another license, keyed by `name license`, with the reason. */
const LICENSE_EXCEPTIONS: Readonly<Record<string, string>> = {
  'argparse PSF-2.0':
    'the Python license, which is as permissive as BSD; a dependency of js-yaml, which reads kubeconfigs',
  'stream-buffers Unlicense': 'public domain; a dependency of client-node that is not included in the bundle',
};

/** Returns the packages whose license is not approved, and the unused exceptions. */
export function licenseFindings(packages: readonly LockedPackage[]): readonly string[] {
  const other = packages.filter(({ license }) => !LICENSES_ALLOWED.has(license));
  const used = new Set(other.map(({ name, license }) => `${name} ${license}`));
  return [
    ...other
      .filter(({ name, license }) => !Object.hasOwn(LICENSE_EXCEPTIONS, `${name} ${license}`))
      .map(({ name, version, license }) => `${name}@${version} has the unapproved license "${license}"`),
    ...Object.keys(LICENSE_EXCEPTIONS)
      .filter((exception) => !used.has(exception))
      .map((exception) => `the exception for ${exception} is unused`),
  ];
}

/** Returns one line for each package, with its name, version and license. */
export function licenseList(packages: readonly LockedPackage[]): string {
  const lines = packages.map(({ name, version, license }) => `${name} ${version} ${license}\n`);
  return [...new Set(lines)].toSorted().join('');
}
