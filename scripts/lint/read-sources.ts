import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { parse, parseAllDocuments } from 'yaml';
import { ADMISSION_FILE, INSTALL_FILE, MONITORING_FILE, renderTemplates } from '../chart/render-install.ts';
import { CHART_VARIANTS } from '../chart/variants.ts';
import type { ManifestObject, ManifestSource } from './manifest-source.ts';

/**
 * All manifests that quorate can apply to Kubernetes. The golden files are the objects that the operator generates for
 * clusters.
 */
const FILES = [
  INSTALL_FILE,
  ADMISSION_FILE,
  MONITORING_FILE,
  'manifests/standalone/*.yaml',
  'manifests/samples/*.yaml',
  'test/resources/golden/*.yaml',
];

const objectSchema = v.looseObject({
  apiVersion: v.string(),
  kind: v.string(),
  metadata: v.looseObject({ name: v.string() }),
});

/** Reads every file and renders every chart variant. `helm` is the path of the Helm binary. */
export async function readSources(root: string, helm: string): Promise<readonly ManifestSource[]> {
  const files = FILES.flatMap((pattern) => globSync(pattern, { cwd: root })).toSorted();
  const fromFiles = files.map((name) => {
    const documents = parseAllDocuments(readFileSync(join(root, name), 'utf8'));
    return { name, objects: documents.map((document) => objectOf(name, document.toJS())) };
  });
  const rendered = Object.entries(CHART_VARIANTS).map(async ([variant, options]) => {
    const name = `chart, ${variant}`;
    const texts = await renderTemplates(root, helm, options);
    return { name, objects: texts.map((text) => objectOf(name, parse(text))) };
  });
  return [...fromFiles, ...(await Promise.all(rendered))];
}

function objectOf(source: string, value: unknown): ManifestObject {
  const parsed = v.safeParse(objectSchema, value);
  if (!parsed.success) {
    throw new Error(`${source}: a document is not a Kubernetes object with a name`);
  }
  return parsed.output;
}
