import { basename } from 'node:path';
import type { Plugin } from 'esbuild';

/**
 * Returns a plugin that replaces the module at `path` with a `require` of `bundle`, a file next to the output. A process
 * keeps the source of its entire bundle in memory, including the code that the process never runs.
 */
export function separateBundlePlugin(path: string, bundle: string): Plugin {
  return {
    name: 'separate-bundle',
    setup: ({ onLoad, onResolve }) => {
      onLoad({ filter: new RegExp(basename(path)) }, (module) =>
        module.path === path ? { contents: `export * from './${bundle}';` } : undefined,
      );
      onResolve({ filter: new RegExp(bundle) }, (module) =>
        module.importer === path ? { external: true } : undefined,
      );
    },
  };
}
