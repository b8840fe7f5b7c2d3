/** Builds quorate at an earlier commit of this repository, and installs releases into the cluster. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { loadingCommand } from '../../../scripts/e2e/load-images.ts';
import { withImage } from '../../../scripts/e2e/operator-manifest.ts';
import { ensureEarlierRelease } from '../../../scripts/tools/ensure-earlier-release.ts';
import { runCommand } from '../../../src/runtime/run-external-command.ts';
import type { Testbed } from './testbed.ts';

export type Release = {
  /** The image of the operator and the agents. It is present on every node. */
  readonly image: string;
  /** The `manifests` directory of the release. */
  readonly manifests: string;
};

const root = join(import.meta.dirname, '..', '..', '..');
const LOAD_MS_MAX = 5 * 60_000;
const ROLLOUT_SECONDS_MAX = 120;

export function currentRelease({ facts }: Testbed): Release {
  return { image: facts.image, manifests: join(root, 'manifests') };
}

/** Loads the image of `commit` onto every node. */
export async function earlierRelease({ facts, signal }: Testbed, commit: string): Promise<Release> {
  const place = await ensureEarlierRelease(commit);
  const image = `quorate:at-${commit}`;
  const [file = '', ...args] = loadingCommand(facts.loadImage ?? [], image, join(place, 'image'));
  const result = await runCommand({ file, args, environment: process.env, timeoutMs: LOAD_MS_MAX }, signal);
  if (result.kind !== 'exited' || result.code !== 0) {
    throw new Error(`${file} ${args.join(' ')}: ${JSON.stringify(result)}`);
  }
  return { image, manifests: join(place, 'manifests') };
}

/** Installs the release over the current one, as `make install` does. */
export async function installRelease({ kubectl }: Testbed, { image, manifests }: Release): Promise<void> {
  const apply = ['apply', '--server-side', '--force-conflicts'];
  await kubectl.must([...apply, '-f', join(manifests, 'crd')]);
  const { manifest, deployment } = withImage(await readFile(join(manifests, 'install.yaml'), 'utf8'), image);
  const asInstalled = [...apply, '--field-manager=quorate-e2e', '-f', '-'];
  await kubectl.must(asInstalled, { input: manifest });
  await kubectl.must(asInstalled, { input: await readFile(join(manifests, 'admission.yaml'), 'utf8') });
  const place = ['-n', deployment.namespace, `deployment/${deployment.name}`];
  await kubectl.must(['rollout', 'status', ...place, `--timeout=${ROLLOUT_SECONDS_MAX}s`], {
    timeoutMs: ROLLOUT_SECONDS_MAX * 1_500,
  });
}

/** The reason for a lenient namespace. */
export const EARLIER_RELEASE = 'earlier releases do not run in a strict namespace';
