/**
 * Writes the files of the image to a directory that is empty or does not exist:
 *
 *     node scripts/lay-out-image.ts DIRECTORY [--with-base]
 *
 * The Dockerfile copies this directory onto its base image. `--with-base` adds Node and its dependencies, for machines
 * without a Docker-compatible builder. File timestamps are set to $SOURCE_DATE_EPOCH, or by default to 1970.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { layOutImage } from './image/lay-out-image.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { 'with-base': { type: 'boolean', default: false } },
});
const [folder] = positionals;
if (folder === undefined || (existsSync(folder) && readdirSync(folder).length > 0)) {
  process.stderr.write(
    'Usage: node scripts/lay-out-image.ts DIRECTORY [--with-base]. DIRECTORY must be empty or not exist.\n',
  );
  process.exit(2);
}
await layOutImage({
  root: join(import.meta.dirname, '..'),
  folder: resolve(folder),
  withBase: values['with-base'],
  epochSeconds: Number(process.env['SOURCE_DATE_EPOCH'] ?? 0),
});
