import { cp, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { layOutBase } from './base-files.ts';
import { writeCodeCache } from './code-cache.ts';
import { IMAGE_FILES } from './image-files.ts';
import { normalizeFileAttributes } from './normalize-file-attributes.ts';

export type Layout = {
  /** The checkout, with an up-to-date bundle. */
  readonly root: string;
  /** Must be empty or not exist. */
  readonly folder: string;
  /** Whether to include Node and its dependencies, for machines that have no base image. */
  readonly withBase: boolean;
  /** The timestamp of every file, in seconds since the Unix epoch. */
  readonly epochSeconds: number;
};

/** Writes the image's files. The same checkout and Node version give the same bytes, names, modes and timestamps. */
export async function layOutImage({ root, folder, withBase, epochSeconds }: Layout): Promise<void> {
  await mkdir(folder, { recursive: true });
  if (withBase) {
    layOutBase(folder);
  }
  for (const { from, to } of IMAGE_FILES) {
    const target = join(folder, to);
    await mkdir(dirname(target), { recursive: true });
    if ('codeOf' in from) {
      await writeCodeCache(join(folder, from.codeOf), target);
    } else {
      await cp(join(root, from.checkout), target, { recursive: true, dereference: true });
    }
  }
  await normalizeFileAttributes(folder, epochSeconds);
}
