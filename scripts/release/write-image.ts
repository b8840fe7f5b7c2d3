import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { layOutImage } from '../image/lay-out-image.ts';
import { normalizeFileAttributes } from '../image/normalize-file-attributes.ts';
import { ARCHITECTURES, type Architecture } from './base-packages.ts';
import { readImageConfig } from './image-config.ts';
import { type Variant, writeImageLayout } from './image-layout.ts';
import { layOutPinnedBase } from './lay-out-pinned-base.ts';
import type { Release } from './release.ts';
import { writeArchive } from './write-archive.ts';

/** The chart's default image repository. */
const REPOSITORY = 'quorate';

/** Writes the image for all architectures into one archive, without using an image builder. */
export async function writeImage(release: Release): Promise<void> {
  const { root, scratch, version, epochSeconds, created } = release;
  const program = join(scratch, 'program');
  await layOutImage({ root, folder: program, withBase: false, epochSeconds });
  const variants: Variant[] = [];
  for (const architecture of ARCHITECTURES) {
    variants.push(await buildVariant(release, architecture, program));
  }
  const folder = join(scratch, 'image');
  const { Labels, ...config } = readImageConfig(root);
  const labels = {
    ...Labels,
    'org.opencontainers.image.version': version,
    'org.opencontainers.image.revision': release.commit,
  };
  writeImageLayout(folder, {
    repository: REPOSITORY,
    tag: version,
    created,
    config: { ...config, Labels: labels },
    variants,
  });
  const file = join(release.folder, `quorate-${version}-image.tar`);
  // The large files in the archive are already compressed.
  await writeArchive({ folder, file, epochSeconds, isCompressed: false });
}

async function buildVariant(
  { root, scratch, epochSeconds }: Release,
  architecture: Architecture,
  program: string,
): Promise<Variant> {
  const variantDirectory = join(scratch, architecture.name);
  await mkdir(join(variantDirectory, 'scratch'), { recursive: true });
  const base = join(variantDirectory, 'base');
  await layOutPinnedBase({ root, architecture, folder: base, scratch: join(variantDirectory, 'scratch') });
  await normalizeFileAttributes(base, epochSeconds);
  if (architecture.name !== 'amd64') {
    // V8 rejects a code cache from another architecture. Without a cache, it compiles the code as usual.
    await rm(join(program, 'app', 'bin', 'program.code'), { force: true });
  }
  const layers = await Promise.all(
    [base, program].map(async (folder, index) => {
      const file = join(variantDirectory, `layer-${index}`);
      return { file, archive: await writeArchive({ folder, file, epochSeconds, isCompressed: true }) };
    }),
  );
  return { architecture: architecture.name, layers };
}
