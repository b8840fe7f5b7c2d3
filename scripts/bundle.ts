/**
 * Bundles the programs into `dist/bin`, because one file starts faster and uses less memory than hundreds of files.
 * `quorate.cjs`, `operator.cjs` and `backup.cjs` go into the image. `playground.cjs` runs on the user's machine, and
 * `kubectl-etcd.cjs` is the kubectl plugin. For each program, a file in `dist` holds the license texts of its
 * third-party packages.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { parsedProtosPlugin } from './slim/parsed-protos-plugin.ts';
import { separateBundlePlugin } from './slim/separate-bundle-plugin.ts';
import { versionOnlyPlugin } from './slim/version-only-plugin.ts';
import { readLockFile } from './supply/lock-file.ts';
import { noticesOf } from './supply/notices.ts';

/**
 * Only the credential handling of client-node is used. Its API models, connection pools and authentication providers
 * that kubectl implements differently or no longer has are replaced by a stub that throws a descriptive error.
 */
const CLIENT_NODE_UNUSED =
  /^(undici|socks|socks-proxy-agent|hpagent|openid-client|jsonpath-plus|rfc4648)$|gen\/index|middleware/;

const root = join(import.meta.dirname, '..');

const OPERATOR = 'src/operator/main.ts';

await Promise.all([
  writeNotices(
    'THIRD_PARTY_LICENSES',
    bundle('src/main.ts', 'quorate.cjs', {
      // The package `long` would load V8's WebAssembly compiler into every agent. It also works without WebAssembly.
      define: { WebAssembly: 'undefined' },
      plugins: [separateBundlePlugin(join(root, OPERATOR), 'operator.cjs')],
    }),
    bundle(OPERATOR, 'operator.cjs'),
  ),
  writeNotices('THIRD_PARTY_LICENSES-BACKUP', bundle('src/job-main.ts', 'backup.cjs')),
  writeNotices('THIRD_PARTY_LICENSES-PLAYGROUND', bundle('scripts/playground-main.ts', 'playground.cjs')),
  writeNotices('THIRD_PARTY_LICENSES-KUBECTL-ETCD', bundle('src/plugin/main.ts', 'kubectl-etcd.cjs')),
]);

async function writeNotices(file: string, ...bundles: readonly Promise<readonly string[]>[]): Promise<void> {
  const inputs = (await Promise.all(bundles)).flat();
  writeFileSync(join(root, 'dist', file), noticesOf(root, inputs, readLockFile(root)));
}

/** Writes a bundle, and returns the paths of the files that it contains. */
async function bundle(
  entry: string,
  program: string,
  { define, plugins = [] }: Pick<BuildOptions, 'define' | 'plugins'> = {},
): Promise<readonly string[]> {
  const { metafile } = await build({
    absWorkingDir: root,
    metafile: true,
    entryPoints: [join(root, entry)],
    outfile: join(root, 'dist', 'bin', program),
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'cjs',
    // The image has no source maps, so stack traces need the original names.
    minifyWhitespace: true,
    minifySyntax: true,
    sourcemap: 'linked',
    // The full license texts are written to a separate file.
    legalComments: 'none',
    charset: 'ascii',
    logLevel: 'error',
    alias: {
      assert: join(root, 'scripts', 'slim', 'assert.cjs'),
      'prom-client': join(root, 'scripts', 'slim', 'prom-client.cjs'),
      '@grpc/proto-loader': join(root, 'scripts', 'slim', 'proto-loader.cjs'),
    },
    define: { ...define, 'import.meta.dirname': '__dirname', 'import.meta.url': 'ownUrl' },
    // The Azure SDK creates its own `require` from `import.meta.url`.
    banner: { js: "const ownUrl = require('node:url').pathToFileURL(__filename).href;" },
    plugins: [parsedProtosPlugin, versionOnlyPlugin(root), stubImports(CLIENT_NODE_UNUSED), ...plugins],
  });
  return Object.values(metafile.outputs).flatMap((output) =>
    Object.entries(output.inputs).flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [path] : [])),
  );
}

function stubImports(unused: RegExp): Plugin {
  const stub = join(root, 'scripts', 'slim', 'left-out.cjs');
  return {
    name: 'leaving-out',
    setup: ({ onResolve }) => {
      onResolve({ filter: unused }, ({ importer }) =>
        importer.includes(join('client-node', 'dist')) ? { path: stub } : undefined,
      );
    },
  };
}
