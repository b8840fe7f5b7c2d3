import { existsSync } from 'node:fs';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import type { Release } from './release.ts';
import { writeArchive } from './write-archive.ts';

const BUNDLE = 'dist/bin/kubectl-etcd.cjs';
const LAUNCHER = 'bin/kubectl-etcd';
/** The files of the `kubectl etcd` plugin. The launcher `bin/quorate` finds a Node binary for `bin/kubectl-etcd`. */
const FILES = [LAUNCHER, 'bin/quorate', BUNDLE, 'dist/THIRD_PARTY_LICENSES-KUBECTL-ETCD', 'LICENSE'];

/**
 * Writes the krew archive and manifest for `kubectl etcd`. If the sources do not build the plugin, prints a notice
 * instead.
 */
export async function writePlugin(release: Release): Promise<void> {
  const { root, folder, scratch, version, epochSeconds, url } = release;
  if (!existsSync(join(root, BUNDLE))) {
    process.stderr.write(`Skipping the krew plugin, because these sources do not build ${BUNDLE}.\n`);
    return;
  }
  const plugin = join(scratch, 'plugin');
  for (const path of FILES) {
    await mkdir(dirname(join(plugin, path)), { recursive: true });
    await cp(join(root, path), join(plugin, path));
  }
  const name = `kubectl-etcd-${version}.tar.gz`;
  const file = join(folder, name);
  const { digest } = await writeArchive({ folder: plugin, file, epochSeconds, isCompressed: true });
  const address = url === undefined ? name : `${url.replace(/\/$/, '')}/${name}`;
  await writeFile(join(folder, 'krew.yaml'), krewManifest(version, address, digest, url === undefined));
}

/** Returns the krew manifest. If `isLocal` is true, krew cannot download the archive, so the user must pass it in. */
function krewManifest(version: string, uri: string, sha256: string, isLocal: boolean): string {
  const head = isLocal
    ? `# This release was built without a download URL (make release URL=…), so install it from the local archive:
#
#   kubectl krew install --manifest=krew.yaml --archive=${uri}
`
    : '# kubectl krew install --manifest=krew.yaml\n';
  const platform = {
    selector: { matchExpressions: [{ key: 'os', operator: 'In', values: ['linux', 'darwin'] }] },
    uri,
    sha256,
    files: [{ from: '*', to: '.' }],
    bin: LAUNCHER,
  };
  return `${head}${stringify({
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: 'etcd' },
    spec: {
      version: `v${version}`,
      shortDescription: 'Inspect and manage quorate etcd clusters',
      description: 'Shows the status of an EtcdCluster, explains problems, and suggests how to fix them.\n',
      caveats: 'Requires Node 24.12 or newer on the PATH, which krew does not install.\n',
      platforms: [platform],
    },
  })}`;
}
