import type { LockedPackage } from '../../scripts/supply/lock-file.ts';

/** Returns an acceptable lockfile entry, with `overrides` applied. */
export function aLockedPackage(overrides: Partial<LockedPackage> = {}): LockedPackage {
  const name = overrides.name ?? 'a';
  return {
    name,
    version: '1.0.0',
    folder: `node_modules/${name}`,
    license: 'MIT',
    integrity: `sha512-${'A'.repeat(86)}==`,
    from: '',
    isDevelopment: false,
    hasInstallScript: false,
    ...overrides,
  };
}
