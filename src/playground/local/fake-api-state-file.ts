import * as v from 'valibot';
import type { ApiState } from './fake-api-state.ts';

const nonNegativeInteger = v.pipe(v.number(), v.integer(), v.minValue(0));

const baseEntries = {
  name: v.string(),
  uid: v.string(),
  resourceVersion: nonNegativeInteger,
  createdAt: v.string(),
};

const apiStateSchema = v.object({
  namespace: v.string(),
  resourceVersion: nonNegativeInteger,
  // Older files lack this field. Their desired size is the replica count of the StatefulSet.
  wantedSize: v.optional(v.nullable(nonNegativeInteger), null),
  statefulSet: v.object({
    ...baseEntries,
    generation: nonNegativeInteger,
    replicas: nonNegativeInteger,
    deletionTimestamp: v.nullable(v.string()),
  }),
  configMaps: v.array(v.object({ ...baseEntries, data: v.record(v.string(), v.string()) })),
  pods: v.array(
    v.object({
      ...baseEntries,
      ordinal: nonNegativeInteger,
      deletion: v.nullable(v.object({ timestamp: v.string(), graceSeconds: v.number() })),
      phase: v.picklist(['Pending', 'Running']),
      podIp: v.nullable(v.string()),
      etcdEnd: v.exactOptional(v.object({ exitCode: v.number(), reason: v.string(), words: v.string() })),
    }),
  ),
});

/** Parses the contents of `api.json`. If they are invalid, returns the reason as a clause. */
export function parseApiState(text: string): ApiState | { readonly invalid: string } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return { invalid: 'it is not JSON' };
  }
  const parsed = v.safeParse(apiStateSchema, json);
  return parsed.success ? parsed.output : { invalid: v.summarize(parsed.issues) };
}

/** Serializes the state in the format that `parseApiState` reads. */
export function formatApiState(state: ApiState): string {
  return `${JSON.stringify(state, null, 2)}\n`;
}
