import * as v from 'valibot';
import type { KubeObject, LiveObject, Secret } from './kubernetes-models.ts';
import { schemaFor } from './object-schema.ts';

const texts = v.record(v.string(), v.string());
const ownerSchema = v.looseObject({
  apiVersion: v.string(),
  kind: v.string(),
  name: v.string(),
  uid: v.string(),
  controller: v.exactOptional(v.boolean()),
  blockOwnerDeletion: v.exactOptional(v.boolean()),
});
const liveObjectSchema = schemaFor<KubeObject>()(
  v.looseObject({
    apiVersion: v.exactOptional(v.string()),
    kind: v.exactOptional(v.string()),
    metadata: v.looseObject({
      name: v.string(),
      uid: v.pipe(v.string(), v.nonEmpty()),
      resourceVersion: v.pipe(v.string(), v.nonEmpty()),
      namespace: v.exactOptional(v.string()),
      generation: v.exactOptional(v.number()),
      labels: v.exactOptional(texts),
      annotations: v.exactOptional(texts),
      finalizers: v.exactOptional(v.array(v.string())),
      ownerReferences: v.exactOptional(v.array(ownerSchema)),
      creationTimestamp: v.exactOptional(v.nullable(v.string())),
      deletionTimestamp: v.exactOptional(v.string()),
    }),
  }),
);

/** Checks only the metadata, because the API server has validated the other fields against the schema of their kind. */
export function isLiveObject<T extends KubeObject>(value: unknown): value is LiveObject<T> {
  return v.is(liveObjectSchema, value);
}

/** Returns the decoded data of a Secret, by key. */
export function dataIn({ data }: Secret): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(data ?? {}).map(([key, value]) => [key, Buffer.from(value, 'base64').toString('utf8')]),
  );
}
