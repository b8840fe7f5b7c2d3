/** Lists the files of the image once, for both the Dockerfile's build stage and `make image-rootfs`. */
import { join } from 'node:path';
import { BACKUP_PROGRAM, IMAGE_PROGRAM } from '../../src/resources/container-paths.ts';

export type ImageFile = {
  /** A path in the checkout, or the image directory of the program to generate a V8 code cache for. */
  readonly from: { readonly checkout: string } | { readonly codeOf: string };
  /** The absolute path in the image. */
  readonly to: string;
};

/**
 * The files that the image adds to its base: the launcher, the bundles and their accompanying files. The code cache
 * comes last, because generating it needs the other files.
 */
export const IMAGE_FILES: readonly ImageFile[] = [
  { from: { checkout: join('scripts', 'image', 'launcher.cjs') }, to: IMAGE_PROGRAM },
  { from: { checkout: join('dist', 'bin', 'quorate.cjs') }, to: '/app/bin/program.cjs' },
  { from: { checkout: join('dist', 'bin', 'operator.cjs') }, to: '/app/bin/operator.cjs' },
  { from: { checkout: join('dist', 'bin', 'backup.cjs') }, to: BACKUP_PROGRAM },
  { from: { checkout: 'LICENSE' }, to: '/app/LICENSE' },
  { from: { checkout: join('dist', 'THIRD_PARTY_LICENSES') }, to: '/app/THIRD_PARTY_LICENSES' },
  { from: { checkout: join('dist', 'THIRD_PARTY_LICENSES-BACKUP') }, to: '/app/THIRD_PARTY_LICENSES-BACKUP' },
  { from: { codeOf: '/app/bin' }, to: '/app/bin/program.code' },
];
