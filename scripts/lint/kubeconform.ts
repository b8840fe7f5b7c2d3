import { join } from 'node:path';
import * as v from 'valibot';
import { runLinter } from '../run-command.ts';
import { SCHEMA_PATH } from './kube-schemas.ts';
import { type ManifestSource, streamOf, typeOf } from './manifest-source.ts';

const reportSchema = v.object({
  resources: v.array(v.object({ kind: v.string(), name: v.string(), status: v.string(), msg: v.string() })),
  summary: v.object({ valid: v.number() }),
});

/** Returns one line for each object that violates its schema. Objects of `skippedTypes` are not validated. */
export function kubeconform(
  program: string,
  source: ManifestSource,
  schemas: string,
  skippedTypes: ReadonlySet<string>,
): readonly string[] {
  const objects = source.objects.filter((object) => !skippedTypes.has(typeOf(object)));
  const args = ['-output', 'json', '-summary', '-schema-location', join(schemas, SCHEMA_PATH), '-'];
  const output = runLinter(program, args, streamOf({ ...source, objects }));
  const { resources, summary } = v.parse(v.pipe(v.string(), v.parseJson(), reportSchema), output);
  const violations = resources.map(
    ({ kind, name, msg }) => `${kind}/${name} ${msg.replace(/^.*\.json#'/s, '')}`,
  );
  const validated = summary.valid + violations.length;
  return validated === objects.length
    ? violations
    : [...violations, `${objects.length - validated} objects were not validated`];
}
