import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { parseAllDocuments } from 'yaml';

/** The Node flags and environment variables of the operator's Deployment. */
export type NodeOptions = {
  readonly flags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
};

const INSTALL = join(import.meta.dirname, '..', '..', 'manifests', 'install.yaml');

const deploymentSchema = v.object({
  kind: v.literal('Deployment'),
  spec: v.object({
    template: v.object({
      spec: v.object({
        containers: v.tupleWithRest(
          [
            v.object({
              command: v.array(v.string()),
              env: v.array(v.object({ name: v.string(), value: v.optional(v.string()) })),
              resources: v.object({
                limits: v.object({ memory: v.pipe(v.string(), v.regex(/^[0-9]+Mi$/)) }),
              }),
            }),
          ],
          v.unknown(),
        ),
      }),
    }),
  }),
});

/** Matches the variables that configure Node and the C library, as opposed to the operator. */
const FOR_NODE = /^(MALLOC|UV|NODE)_/;

/** V8's heap limit as a fraction of the container's memory limit. With Node 24, it was 259 MiB of 512 MiB. */
const HEAP_SHARE = 0.5;

/** Returns the size that Node 24 chooses for half of the young generation. Measured with limits from 512Mi to 2560Mi. */
function semiSpaceMiBOf(limitMiB: number): number {
  return limitMiB <= 512 ? 1 : limitMiB <= 1_024 ? 16 : 32;
}

/**
 * Reads the options from `manifests/install.yaml`. Outside a container there is no memory limit, and V8 collects
 * garbage later if it has more memory, so this function adds the heap sizes that V8 would have in the container.
 * The manual advises the default memory limit for each 1,000 clusters.
 */
export function readDeployedNodeOptions(clusters: number): NodeOptions {
  for (const document of parseAllDocuments(readFileSync(INSTALL, 'utf8'))) {
    const parsed = v.safeParse(deploymentSchema, document.toJSON());
    if (parsed.success) {
      const [{ command, env, resources }] = parsed.output.spec.template.spec.containers;
      const variables = env.flatMap(({ name, value }) =>
        FOR_NODE.test(name) && value !== undefined ? [[name, value] as const] : [],
      );
      const limitMiB = Number.parseInt(resources.limits.memory, 10) * Math.ceil(clusters / 1_000);
      return {
        flags: [
          `--max-old-space-size=${limitMiB * HEAP_SHARE}`,
          `--max-semi-space-size=${semiSpaceMiBOf(limitMiB)}`,
          ...command.filter((word) => word.startsWith('--')),
        ],
        environment: Object.fromEntries(variables),
      };
    }
  }
  throw new Error(`${INSTALL} has no Deployment`);
}
