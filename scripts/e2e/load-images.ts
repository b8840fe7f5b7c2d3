/** Loads the images that the nodes cannot pull: the quorate image, and the etcd image of every tested version. */
import { copyFileSync, cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseEtcdVersion, TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { installDeps, isInstallProblem } from '../../src/playground/install/etcd-binaries.ts';
import { installEtcd } from '../../src/playground/install/find-etcd.ts';
import { mustRun } from '../run-command.ts';
import { ETCD_3_4, ensureEtcd34 } from '../tools/ensure-conda-tool.ts';
import { ensureGoTool } from '../tools/ensure-go-tool.ts';
import { folderHash } from '../tools/folder-hash.ts';
import { VERSITYGW } from '../tools/go-tools.ts';
import type { E2eSettings } from './e2e-settings.ts';
import { isOnEveryNode } from './node-images.ts';

/** The default etcd image repository in the API. */
const ETCD_REPOSITORY = 'quay.io/coreos/etcd';
const ETCD_BINARIES = ['etcd', 'etcdctl', 'etcdutl'] as const;
/** The published name of the image; see `go-tools.ts`. */
export const S3_IMAGE = `docker.io/versity/versitygw:${VERSITYGW.version}`;
/** The `nonroot` user of distroless images, which runs all containers. */
const USER = '65532';
const ENTRYPOINT: readonly string[] = ['/usr/local/bin/node', '/app/bin/quorate.cjs'];

/** Building one etcd release from its Go modules takes minutes. */
const INSTALL_MS_MAX = 30 * 60_000;
/** Allows for copying 200 MB to each of a few nodes on a busy machine. */
const LOAD_MS_MAX = 5 * 60_000;

const root = join(import.meta.dirname, '..', '..');

/** Bundles the sources, and writes the image's files, including that bundle, to `folder`. */
export function layOutImage(folder: string): void {
  mustRun([process.execPath, join(root, 'scripts', 'bundle.ts')]);
  mustRun([process.execPath, join(root, 'scripts', 'lay-out-image.ts'), folder, '--with-base'], {
    timeoutMs: INSTALL_MS_MAX,
  });
}

/**
 * Returns the image to test. Unless the settings name an image, loads the files in `folder` into every node, tagged
 * with their content hash.
 */
export function provideImage(settings: E2eSettings, folder: string): string {
  if (settings.image !== undefined) {
    return settings.image;
  }
  const image = `${settings.repository}:e2e-${folderHash(folder)}`;
  load(settings, image, folder, ENTRYPOINT);
  return image;
}

/**
 * Builds etcd images from the binaries that local clusters use, and loads them into the nodes. `folder` is a staging
 * directory.
 */
export async function provideEtcd(settings: E2eSettings, folder: string): Promise<void> {
  if (settings.loadImage === undefined || settings.nodesPullEtcd) {
    return;
  }
  for (const text of TESTED_ETCD_VERSIONS) {
    const version = parseEtcdVersion(text);
    if (version === undefined) {
      throw new Error(`"${text}" is not an etcd version`);
    }
    const deps = installDeps(process.env, () => undefined);
    const found = await installEtcd(version, deps, AbortSignal.timeout(INSTALL_MS_MAX));
    if (isInstallProblem(found)) {
      throw new Error(found.message);
    }
    const rootfs = join(folder, text);
    mkdirSync(join(rootfs, 'usr', 'local', 'bin'), { recursive: true });
    for (const program of ETCD_BINARIES) {
      copyFileSync(found[program], join(rootfs, 'usr', 'local', 'bin', program));
    }
    load(settings, `${ETCD_REPOSITORY}:v${text}`, rootfs, ['/usr/local/bin/etcd']);
  }
}

/** Loads the image of etcd 3.4, which only the source of a migration runs. */
export function provideEtcd34(settings: E2eSettings, folder: string): void {
  if (settings.loadImage !== undefined && !settings.nodesPullEtcd) {
    cpSync(ensureEtcd34(), join(folder, 'usr', 'local', 'bin'), { recursive: true });
    load(settings, `${ETCD_REPOSITORY}:v${ETCD_3_4}`, folder, ['/usr/local/bin/etcd']);
  }
}

/** Loads the image of an S3-compatible server for backups into the nodes. */
export async function provideS3(settings: E2eSettings, folder: string): Promise<void> {
  if (settings.loadImage === undefined || settings.nodesPullEtcd) {
    return;
  }
  const binDirectory = join(folder, 'usr', 'local', 'bin');
  mkdirSync(binDirectory, { recursive: true });
  copyFileSync(await ensureGoTool(VERSITYGW), join(binDirectory, 'versitygw'));
  load(settings, S3_IMAGE, folder, ['/usr/local/bin/versitygw']);
}

function load(settings: E2eSettings, image: string, folder: string, entrypoint: readonly string[]): void {
  if (isOnEveryNode(mustRun([settings.kubectl, 'get', 'nodes', '-o', 'json']), image)) {
    return;
  }
  mustRun(loadingCommand(settings.loadImage ?? [], image, folder, entrypoint), { timeoutMs: LOAD_MS_MAX });
}

/** Returns the `loadImage` command line for the files in `folder`. The default entry point is the quorate program. */
export function loadingCommand(
  loadImage: readonly string[],
  image: string,
  folder: string,
  entrypoint = ENTRYPOINT,
): readonly string[] {
  return [...loadImage, image, folder, '--entrypoint', JSON.stringify(entrypoint), '--user', USER];
}
