import * as v from 'valibot';

/**
 * The owner of an object (meta/v1 OwnerReference). The garbage collector deletes an object after its owners are gone.
 */
type OwnerReference = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
  readonly blockOwnerDeletion?: boolean;
};

/** The part of meta/v1 ObjectMeta that quorate uses. Other fields are preserved. */
export type ObjectMeta = {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly finalizers?: readonly string[];
  readonly ownerReferences?: readonly OwnerReference[];
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
};

/** A Kubernetes object as plain JSON, to be written. */
export type KubeObject = {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: ObjectMeta;
  readonly [field: string]: unknown;
};

/** An object that was read from the API server, so it has a UID and a resourceVersion. List items have no kind. */
export type LiveObject = KubeObject & {
  readonly metadata: ObjectMeta & { readonly uid: string; readonly resourceVersion: string };
};

const texts = v.record(v.string(), v.string());
const ownerSchema = v.looseObject({
  apiVersion: v.string(),
  kind: v.string(),
  name: v.string(),
  uid: v.string(),
  controller: v.exactOptional(v.boolean()),
  blockOwnerDeletion: v.exactOptional(v.boolean()),
});
const liveObjectSchema = v.looseObject({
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
});

/** Returns whether the value has the metadata of an object from the API server. Other fields are not checked. */
export function isLiveObject(value: unknown): value is LiveObject {
  return v.is(liveObjectSchema, value);
}

/** Returns the decoded data of a Secret, by key. */
export function dataIn(secret: LiveObject): ReadonlyMap<string, string> {
  const { data } = secret;
  const entries = typeof data === 'object' && data !== null ? Object.entries(data) : [];
  return new Map(
    entries.flatMap(([key, value]) =>
      typeof value === 'string' ? [[key, Buffer.from(value, 'base64').toString('utf8')]] : [],
    ),
  );
}
