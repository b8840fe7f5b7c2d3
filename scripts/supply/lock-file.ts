import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';

/** One package that the lock file pins. */
export type LockedPackage = {
  readonly name: string;
  readonly version: string;
  /** The package's directory in the checkout, which exists only if the package is installed on this machine. */
  readonly folder: string;
  /** The SPDX expression from the package's package.json, or empty if it has none. */
  readonly license: string;
  readonly integrity: string;
  /** The source URL. The lock file records it only for packages that do not come from the configured registry. */
  readonly from: string;
  readonly isDevelopment: boolean;
  readonly hasInstallScript: boolean;
};

const NODE_MODULES = 'node_modules/';

const lockFileSchema = v.object({
  lockfileVersion: v.literal(3),
  packages: v.record(
    v.string(),
    v.object({
      name: v.optional(v.string()),
      version: v.optional(v.string(), ''),
      license: v.optional(v.string(), ''),
      integrity: v.optional(v.string(), ''),
      resolved: v.optional(v.string(), ''),
      dev: v.optional(v.boolean(), false),
      hasInstallScript: v.optional(v.boolean(), false),
      /** The directories in the checkout that have their own package.json. Only the root entry lists them. */
      workspaces: v.optional(v.array(v.string()), []),
    }),
  ),
});

/** Returns every third-party package that the lock file in `root` pins, ordered by directory. */
export function readLockFile(root: string): readonly LockedPackage[] {
  const text = readFileSync(join(root, 'package-lock.json'), 'utf8');
  return parseLockFile(text);
}

/** Parses a lock file. @throws ValiError if `text` is not a version 3 lock file */
export function parseLockFile(text: string): readonly LockedPackage[] {
  const { packages } = v.parse(v.pipe(v.string(), v.parseJson(), lockFileSchema), text);
  const ours = ['', ...(packages['']?.workspaces ?? [])];
  return Object.entries(packages).flatMap(([folder, entry]) => {
    const at = folder.lastIndexOf(NODE_MODULES);
    // npm installs a workspace as a symbolic link.
    if (ours.includes(folder) || (entry.resolved !== '' && ours.includes(entry.resolved))) {
      return [];
    }
    return {
      name: entry.name ?? folder.slice(at === -1 ? 0 : at + NODE_MODULES.length),
      version: entry.version,
      folder,
      license: entry.license,
      integrity: entry.integrity,
      from: entry.resolved,
      isDevelopment: entry.dev,
      hasInstallScript: entry.hasInstallScript,
    };
  });
}
