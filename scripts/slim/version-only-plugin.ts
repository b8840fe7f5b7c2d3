import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';

/**
 * Returns a plugin that reduces the `package.json` in `root` to its version, so that a bundle does not depend on the
 * tool versions pinned there.
 */
export function versionOnlyPlugin(root: string): Plugin {
  const manifest = join(root, 'package.json');
  return {
    name: 'own-version',
    setup: ({ onLoad }) => {
      onLoad({ filter: /package\.json$/ }, ({ path }) => {
        if (path !== manifest) {
          return undefined;
        }
        const { version } = JSON.parse(readFileSync(path, 'utf8'));
        return { contents: JSON.stringify({ version }), loader: 'json' };
      });
    },
  };
}
