/**
 * Lints every manifest: kubeconform validates it against the Kubernetes and CRD schemas, and kube-score checks best
 * practices. Exits with 1 if a finding has no exception, or if an exception is unused.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeSchemas } from './lint/kube-schemas.ts';
import { applyKubeScoreExceptions, kubeScore } from './lint/kube-score.ts';
import { KUBE_SCORE_EXCEPTIONS, type KubeScoreException } from './lint/kube-score-exceptions.ts';
import { kubeconform } from './lint/kubeconform.ts';
import { KUBECONFORM_EXCEPTIONS } from './lint/kubeconform-exceptions.ts';
import { type ManifestSource, typeOf } from './lint/manifest-source.ts';
import { readSources } from './lint/read-sources.ts';
import { ensureGoTool } from './tools/ensure-go-tool.ts';
import { HELM, KUBE_SCORE, KUBECONFORM } from './tools/go-tools.ts';
import { KUBERNETES_VERSION } from './tools/kubernetes-binaries.ts';

const root = join(import.meta.dirname, '..');
const schemas = await mkdtemp(join(tmpdir(), 'kube-schemas-'));
try {
  const sources = await readSources(root, await ensureGoTool(HELM));
  const found = [...(await runKubeconform(sources)), ...(await runKubeScore(sources))];
  process.stderr.write(found.map((line) => `${line}\n`).join(''));
  const objects = sources.reduce((sum, source) => sum + source.objects.length, 0);
  process.stdout.write(
    `Checked ${objects} objects from ${sources.length} sources against Kubernetes ${KUBERNETES_VERSION}: ${found.length} findings\n`,
  );
  process.exitCode = found.length === 0 ? 0 : 1;
} finally {
  await rm(schemas, { recursive: true, force: true });
}

async function runKubeconform(sources: readonly ManifestSource[]): Promise<readonly string[]> {
  const all = sources.flatMap(({ objects }) => objects);
  await writeSchemas(root, schemas, new Set(all.map(({ apiVersion }) => apiVersion)));
  const program = await ensureGoTool(KUBECONFORM);
  const skippedTypes = new Set(Object.keys(KUBECONFORM_EXCEPTIONS));
  const unused = [...skippedTypes].filter((type) => !all.some((object) => typeOf(object) === type));
  const lines = unused.map((type) => `kubeconform: the exception for ${type} is unused`);
  for (const source of sources) {
    const violations = kubeconform(program, source, schemas, skippedTypes);
    lines.push(...violations.map((text) => `${source.name}: ${text} (kubeconform)`));
  }
  return lines;
}

async function runKubeScore(sources: readonly ManifestSource[]): Promise<readonly string[]> {
  const program = await ensureGoTool(KUBE_SCORE);
  const used = new Set<KubeScoreException>();
  const lines: string[] = [];
  for (const source of sources) {
    const findings = kubeScore(program, source, KUBERNETES_VERSION);
    const remaining = applyKubeScoreExceptions(findings, KUBE_SCORE_EXCEPTIONS, used);
    lines.push(...remaining.map(({ check, text }) => `${source.name}: ${text} (kube-score ${check})`));
  }
  const unused = KUBE_SCORE_EXCEPTIONS.filter((exception) => !used.has(exception));
  return [
    ...lines,
    ...unused.map(({ check, finding }) => `kube-score: the exception for ${check} ${finding} is unused`),
  ];
}
