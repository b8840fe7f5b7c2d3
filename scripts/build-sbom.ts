/**
 * Lists the third-party packages that quorate ships, in `sbom.cdx.json` (CycloneDX) and `licences.txt` (name, version
 * and license). Reads only the lock file, and needs no network:
 *
 *     node scripts/build-sbom.ts [DIRECTORY]
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { licenseFindings, licenseList } from './supply/licenses.ts';
import { readLockFile } from './supply/lock-file.ts';
import { billOfMaterials } from './supply/sbom.ts';

const root = join(import.meta.dirname, '..');
const folder = resolve(process.argv[2] ?? join(root, 'dist'));
const { name } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const sbom = billOfMaterials(root, name);
const inSbom = new Set(sbom.components.map((component) => component['bom-ref']));
// The lock file also lists optional dependencies of libraries that are not shipped, such as TypeScript.
const shipped = readLockFile(root).filter((each) => inSbom.has(`${each.name}@${each.version}`));

mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'sbom.cdx.json'), `${JSON.stringify(sbom, undefined, 2)}\n`);
writeFileSync(join(folder, 'licences.txt'), licenseList(shipped));

const findings = licenseFindings(shipped);
process.stderr.write(findings.map((line) => `${line}\n`).join(''));
process.exitCode = findings.length === 0 ? 0 : 1;
