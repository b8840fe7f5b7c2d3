/**
 * Pins the Debian packages in the base of the released image to the newest versions that this machine's apt can find.
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runTool } from '../run-command.ts';
import { ARCHITECTURES, filesOfPackages, PINS_FILE, type Pin } from './base-packages.ts';
import { downloadPackages } from './debian-archive.ts';

const pins = await Promise.all(
  ARCHITECTURES.map(async (architecture) => {
    const folder = mkdtempSync(join(tmpdir(), 'pin-base-'));
    try {
      await downloadPackages(architecture.name, Object.keys(filesOfPackages(architecture)), folder);
      const files = readdirSync(folder).filter((name) => name.endsWith('.deb'));
      const found = files.map((name) => pinOf(join(folder, name)));
      return [architecture.name, Object.fromEntries(found)];
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }),
);
const path = join(import.meta.dirname, '..', '..', PINS_FILE);
writeFileSync(path, `${JSON.stringify(Object.fromEntries(pins), undefined, 2)}\n`);
process.stdout.write(`${PINS_FILE}\n`);

function pinOf(file: string): readonly [name: string, pin: Pin] {
  const fields = runTool('dpkg-deb', ['--field', file, 'Package', 'Version'], '/');
  const [name = '', version = ''] = [...fields.matchAll(/: (.+)$/gm)].map(([, value = '']) => value);
  const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex');
  return [name, { version, sha256 }];
}
