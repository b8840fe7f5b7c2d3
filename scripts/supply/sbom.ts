import { execFileSync } from 'node:child_process';
import * as v from 'valibot';
import { readLockFile } from './lock-file.ts';

/** npm only reads one file, but starts slowly on a loaded machine. */
const NPM_TIMEOUT_MS = 60_000;
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

const bomSchema = v.looseObject({
  bomFormat: v.literal('CycloneDX'),
  metadata: v.looseObject({
    component: v.looseObject({ name: v.string(), purl: v.string() }),
  }),
  components: v.array(v.looseObject({ 'bom-ref': v.string(), purl: v.string() })),
  dependencies: v.array(v.object({ ref: v.string(), dependsOn: v.array(v.string()) })),
});

export type Bom = v.InferOutput<typeof bomSchema>;

/**
 * Returns the software bill of materials (SBOM) of the checkout at `root`. npm generates it from the lock file alone,
 * so the result does not depend on the installed packages, the time or the location.
 * @throws Error if npm fails
 */
export function billOfMaterials(root: string, name: string): Bom {
  const flags = ['--package-lock-only', '--sbom-format=cyclonedx', '--loglevel=error'];
  const text = execFileSync('npm', ['sbom', ...flags], {
    cwd: root,
    encoding: 'utf8',
    timeout: NPM_TIMEOUT_MS,
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  const bom = v.parse(v.pipe(v.string(), v.parseJson(), bomSchema), text);
  return withoutVariableFields(withoutSources(withoutDevelopment(bom, root)), name);
}

/** npm's `--omit=dev` would also drop a shipped package if a development tool uses it too. */
function withoutDevelopment(bom: Bom, root: string): Bom {
  const packages = Map.groupBy(readLockFile(root), ({ name, version }) => `${name}@${version}`);
  const isKept = (ref: string): boolean =>
    packages.get(ref)?.some(({ isDevelopment }) => !isDevelopment) ?? true;
  return {
    ...bom,
    components: bom.components.filter((component) => isKept(component['bom-ref'])),
    dependencies: bom.dependencies
      .filter(({ ref }) => isKept(ref))
      .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter(isKept) })),
  };
}

/** Removes the `src` workspace, which npm lists as a package between quorate and its libraries. */
function withoutSources(bom: Bom): Bom {
  const isSources = (ref: string): boolean => ref.startsWith('quorate-sources@');
  const libraries = bom.dependencies.find(({ ref }) => isSources(ref))?.dependsOn ?? [];
  return {
    ...bom,
    components: bom.components.filter((component) => !isSources(component['bom-ref'])),
    dependencies: bom.dependencies
      .filter(({ ref }) => !isSources(ref))
      .map(({ ref, dependsOn }) => ({
        ref,
        dependsOn: dependsOn.flatMap((each) => (isSources(each) ? libraries : each)),
      })),
  };
}

/**
 * Removes the values that vary between runs: the random serial number, the time, the npm version and the name of the
 * checkout directory.
 */
function withoutVariableFields({ serialNumber: _number, ...bom }: Bom, name: string): Bom {
  const { timestamp: _time, tools: _tools, ...metadata } = bom.metadata;
  return { ...bom, metadata: { ...metadata, component: { ...metadata.component, name } } };
}
