import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runTool } from '../run-command.ts';
import { type Pin, readPins } from './base-packages.ts';
import type { Release } from './release.ts';

/** Writes the SBOM, which lists the third-party npm packages and the Debian packages in the base of the image. */
export async function writeSbom({ root, folder }: Release): Promise<void> {
  runTool(process.execPath, [join(root, 'scripts', 'build-sbom.ts'), folder], root);
  const path = join(folder, 'sbom.cdx.json');
  const sbom = JSON.parse(await readFile(path, 'utf8'));
  const base = Object.entries(readPins(root)).flatMap(([architecture, pins]) =>
    Object.entries(pins).map(([name, pin]) => componentOf(architecture, name, pin)),
  );
  const components = [...sbom.components, ...base];
  await writeFile(path, `${JSON.stringify({ ...sbom, components }, undefined, 2)}\n`);
}

/** Returns a Debian package as a CycloneDX component. */
function componentOf(architecture: string, name: string, { version, sha256 }: Pin): object {
  const purl = `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=${architecture}&distro=debian-12`;
  const hashes = [{ alg: 'SHA-256', content: sha256 }];
  return { 'bom-ref': purl, purl, type: 'library', name, version, scope: 'required', hashes };
}
