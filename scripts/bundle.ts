/**
 * Bundles the programs into `dist/bin`: one file starts faster and takes less memory than hundreds. `quorate.cjs`
 * and `backup.cjs` are the product and go into the image; `playground.cjs` is what people run on their machine, and
 * `kubectl-etcd.cjs` a part of that for kubectl. Beside `dist/bin` is for each what the licences of the packages in it want to be passed on.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { ownVersion } from './slim/own-version.ts';
import { parsedProtos } from './slim/parsed-protos.ts';
import { readLockFile } from './supply/lock-file.ts';
import { noticesOf } from './supply/notices.ts';

/**
 * Of client-node the operator uses what reads kubeconfigs. Its other imports (API models, OIDC, proxies) cost
 * 20 MB and 80 ms; what needs them fails by name.
 */
const CLIENT_NODE_UNUSED =
  /^(undici|socks|socks-proxy-agent|hpagent|openid-client|jsonpath-plus|rfc4648)$|gen\/index|middleware/;

const root = join(import.meta.dirname, '..');

await Promise.all([
  bundle('src/main.ts', 'quorate.cjs', 'LICENSES-OF-OTHERS'),
  bundle('src/jobs/main.ts', 'backup.cjs', 'LICENSES-OF-OTHERS-BACKUP'),
  bundle('src/playground/main.ts', 'playground.cjs', 'LICENSES-OF-OTHERS-PLAYGROUND'),
  bundle('src/plugin/main.ts', 'kubectl-etcd.cjs', 'LICENSES-OF-OTHERS-KUBECTL-ETCD'),
]);

async function bundle(entry: string, program: string, notices: string): Promise<void> {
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
    // Whole licences go beside it.
    legalComments: 'none',
    charset: 'ascii',
    logLevel: 'error',
    alias: {
      assert: join(root, 'scripts', 'slim', 'assert.cjs'),
      'prom-client': join(root, 'scripts', 'slim', 'prom-client.cjs'),
      '@grpc/proto-loader': join(root, 'scripts', 'slim', 'proto-loader.cjs'),
    },
    define: { 'import.meta.dirname': '__dirname', 'import.meta.url': 'ownUrl' },
    // Azure's library makes a `require` of its own.
    banner: { js: "const ownUrl = require('node:url').pathToFileURL(__filename).href;" },
    plugins: [parsedProtos, ownVersion(root), leavingOut(CLIENT_NODE_UNUSED)],
  });
  const inputs = Object.values(metafile.outputs).flatMap((output) =>
    Object.entries(output.inputs).flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [path] : [])),
  );
  writeFileSync(join(root, 'dist', notices), noticesOf(root, inputs, readLockFile(root)));
}

function leavingOut(unused: RegExp): Plugin {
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
