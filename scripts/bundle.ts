/**
 * Bundles the programs into `dist/bin`, because one file starts faster and uses less memory than hundreds of files.
 * `quorate.cjs` and `backup.cjs` go into the image. `playground.cjs` runs on the user's machine, and `kubectl-etcd.cjs`
 * is the kubectl plugin. For each bundle, a file in `dist` holds the license texts of its third-party packages.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { parsedProtosPlugin } from './slim/parsed-protos-plugin.ts';
import { versionOnlyPlugin } from './slim/version-only-plugin.ts';
import { readLockFile } from './supply/lock-file.ts';
import { noticesOf } from './supply/notices.ts';

/**
 * The operator uses only the kubeconfig loader of client-node. The other imports (API models, OIDC, proxies) cost 20 MB
 * and 80 ms, so they are replaced by a stub that throws a descriptive error.
 */
const CLIENT_NODE_UNUSED =
  /^(undici|socks|socks-proxy-agent|hpagent|openid-client|jsonpath-plus|rfc4648)$|gen\/index|middleware/;

const root = join(import.meta.dirname, '..');

await Promise.all([
  // The package `long` would load V8's WebAssembly compiler into every agent. It also works without WebAssembly.
  bundle('src/main.ts', 'quorate.cjs', 'THIRD_PARTY_LICENSES', { WebAssembly: 'undefined' }),
  bundle('src/job-main.ts', 'backup.cjs', 'THIRD_PARTY_LICENSES-BACKUP'),
  bundle('src/playground/main.ts', 'playground.cjs', 'THIRD_PARTY_LICENSES-PLAYGROUND'),
  bundle('src/plugin/main.ts', 'kubectl-etcd.cjs', 'THIRD_PARTY_LICENSES-KUBECTL-ETCD'),
]);

async function bundle(
  entry: string,
  program: string,
  notices: string,
  globals: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { metafile } = await build({
    absWorkingDir: root,
    metafile: true,
    entryPoints: [join(root, entry)],
    outfile: join(root, 'dist', 'bin', program),
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'cjs',
    minify: true,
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
    define: { ...globals, 'import.meta.dirname': '__dirname', 'import.meta.url': 'ownUrl' },
    // The Azure SDK creates its own `require` from `import.meta.url`.
    banner: { js: "const ownUrl = require('node:url').pathToFileURL(__filename).href;" },
    plugins: [parsedProtosPlugin, versionOnlyPlugin(root), stubImports(CLIENT_NODE_UNUSED)],
  });
  const inputs = Object.values(metafile.outputs).flatMap((output) =>
    Object.entries(output.inputs).flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [path] : [])),
  );
  writeFileSync(join(root, 'dist', notices), noticesOf(root, inputs, readLockFile(root)));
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
