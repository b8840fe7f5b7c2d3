/**
 * A model of the API server for one namespace: resource versions, server-side apply, the status subresource and
 * finalizers. `test/adapters/kube/object-api-contract.ts` checks it against the real server.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Failure, Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import type { RemoveOptions } from '../../../src/adapters/kube/object-client-interface.ts';

// biome-ignore lint/suspicious/noExplicitAny: the model handles objects of every kind
export type Json = any;

export type Change = { readonly kind: 'added' | 'modified' | 'deleted'; readonly object: Json };

const NODE_PORT_MIN = 30_000;
const NOT_FOUND: Failure = { kind: 'not-found', message: 'not found' };
const conflict = (reason = 'Conflict'): Failure => ({ kind: 'conflict', reason, message: reason });
const invalid = (message: string): Failure => ({ kind: 'refused', status: 422, reason: 'Invalid', message });
const copyOf = (value: Json): Json => JSON.parse(JSON.stringify(value));

export class ObjectStore {
  /** The resourceVersion of a change is its position plus one. */
  readonly changes: Change[] = [];
  readonly listeners = new Set<(change: Change, before: Json) => void>();
  readonly #objects = new Map<string, Json>();
  /** What each field manager applied last, by UID and manager. */
  readonly #applied = new Map<string, Json>();
  readonly timestamp: () => string;

  constructor(nowMs: () => number) {
    this.timestamp = () => new Date(nowMs()).toISOString().replace(/\.\d+/, '');
  }

  get(kind: string, name: string): Json {
    return this.#objects.get(`${kind}/${name}`);
  }

  all(kind?: string): Json[] {
    return [...this.#objects.values()].filter((object) => kind === undefined || object.kind === kind);
  }

  read(kind: string, name: string): Outcome<Json> {
    const value = this.get(kind, name);
    return value === undefined ? NOT_FOUND : { kind: 'done', value };
  }

  create({ status: _ignored, ...object }: Json, uid = this.#nextUid()): Outcome<Json> {
    if (this.get(object.kind, object.metadata.name) !== undefined) {
      return conflict('AlreadyExists');
    }
    const generation = 'spec' in object ? 1 : undefined;
    const metadata = { ...object.metadata, uid, generation, creationTimestamp: this.timestamp() };
    return this.#store(undefined, { ...object, metadata });
  }

  update(object: Json): Outcome<Json> {
    const live = this.get(object.kind, object.metadata.name);
    if (live === undefined) {
      return NOT_FOUND;
    }
    const { uid, generation, creationTimestamp, deletionTimestamp } = live.metadata;
    const metadata = { ...object.metadata, uid, generation, creationTimestamp, deletionTimestamp };
    return isOutdated(object.metadata, live)
      ? conflict()
      : this.#store(live, { ...object, metadata, status: live.status });
  }

  apply({ status: _ignored, ...object }: Json, manager: string): Outcome<Json> {
    const live = this.get(object.kind, object.metadata.name);
    if (live === undefined) {
      const created = object.metadata.uid === undefined ? this.create(object) : conflict();
      if (created.kind === 'done') {
        this.#applied.set(`${created.value.metadata.uid}/${manager}`, object);
      }
      return created;
    }
    if (isOutdated(object.metadata, live)) {
      return conflict();
    }
    const key = `${live.metadata.uid}/${manager}`;
    const { uid: _uid, resourceVersion: _version, ...metadata } = object.metadata;
    const fields = { ...object, metadata };
    const outcome = this.#store(live, merge(live, this.#applied.get(key), fields));
    this.#applied.set(key, fields);
    return outcome;
  }

  /** Like the real server, this ignores the UID: the status can land on a re-created object of the same name. */
  applyStatus({ kind, metadata: { name, resourceVersion }, status }: Json, manager: string): Outcome<Json> {
    const live = this.get(kind, name);
    if (live === undefined || isOutdated({ resourceVersion }, live)) {
      return live === undefined ? NOT_FOUND : conflict();
    }
    const key = `${live.metadata.uid}/${manager}/status`;
    const merged = merge(live.status, this.#applied.get(key), status);
    this.#applied.set(key, status);
    return this.#store(live, { ...live, status: merged });
  }

  removeFinalizer(kind: string, { name, uid, finalizers }: Json, finalizer: string): Outcome<Json> {
    const live = this.get(kind, name);
    const index = finalizers.indexOf(finalizer);
    if (live?.metadata.uid !== uid || live.metadata.finalizers?.[index] !== finalizer) {
      return live === undefined ? NOT_FOUND : conflict();
    }
    return this.edit(kind, name, ({ metadata }) => metadata.finalizers.splice(index, 1));
  }

  remove(kind: string, name: string, options: RemoveOptions = {}): Outcome<'accepted'> {
    const live = this.get(kind, name);
    if (live === undefined || isOutdated(options, live)) {
      return live === undefined ? NOT_FOUND : conflict();
    }
    if (live.metadata.deletionTimestamp === undefined) {
      this.edit(kind, name, ({ metadata }) => {
        metadata.deletionTimestamp = this.timestamp();
        if (options.propagation === 'Orphan') {
          metadata.finalizers = [...(metadata.finalizers ?? []), 'orphan'];
        }
        metadata.generation &&= metadata.generation + 1;
      });
    }
    return { kind: 'done', value: 'accepted' };
  }

  /** Changes an object without any precondition, as a user or a controller of Kubernetes does. */
  edit(kind: string, name: string, change: (draft: Json) => unknown): Outcome<Json> {
    const live = this.get(kind, name);
    if (live === undefined) {
      return NOT_FOUND;
    }
    const draft = copyOf(live);
    change(draft);
    return this.#store(live, draft);
  }

  /** Removes an object regardless of its finalizers. */
  purge(kind: string, name: string): void {
    this.edit(kind, name, ({ metadata }) =>
      Object.assign(metadata, { finalizers: [], deletionTimestamp: this.timestamp() }),
    );
  }

  #nextUid(): string {
    return `${String(this.changes.length).padStart(8, '0')}-0000-4000-8000-000000000000`;
  }

  #store(before: Json, draft: Json): Outcome<Json> {
    const object = copyOf(draft);
    const { metadata } = object;
    const finalizers: string[] = metadata.finalizers ?? [];
    if (
      before?.metadata.deletionTimestamp &&
      finalizers.some((each) => !before.metadata.finalizers.includes(each))
    ) {
      return invalid('no finalizer can be added to an object that is being deleted');
    }
    const rejection = rejectionOf(object);
    if (rejection !== undefined) {
      return rejection;
    }
    metadata.resourceVersion = before?.metadata.resourceVersion;
    if (isDeepStrictEqual(before, object)) {
      return { kind: 'done', value: before };
    }
    metadata.resourceVersion = String(this.changes.length + 1);
    if (before !== undefined && !isDeepStrictEqual(before.spec, object.spec)) {
      metadata.generation += 1;
    }
    const isGone = metadata.deletionTimestamp !== undefined && finalizers.length === 0;
    const key = `${object.kind}/${metadata.name}`;
    if (isGone) {
      this.#objects.delete(key);
    } else {
      this.#objects.set(key, object);
    }
    const change: Change = { kind: isGone ? 'deleted' : before === undefined ? 'added' : 'modified', object };
    this.changes.push(change);
    for (const listener of [...this.listeners]) {
      listener(change, before);
    }
    return { kind: 'done', value: object };
  }
}

function isOutdated({ uid, resourceVersion }: Json, { metadata }: Json): boolean {
  return (
    (uid ?? metadata.uid) !== metadata.uid ||
    (resourceVersion ?? metadata.resourceVersion) !== metadata.resourceVersion
  );
}

/** Sets the fields of `next`, and removes those that only `previous` has. Finalizers are a set; other lists are atomic. */
function merge(live: Json, previous: Json, next: Json, field = ''): Json {
  if (field === 'finalizers') {
    return [
      ...new Set([...(live ?? []).filter((each: string) => !previous?.includes(each)), ...(next ?? [])]),
    ];
  }
  if (!isMap(next ?? previous)) {
    return next;
  }
  const merged = { ...live };
  for (const key of Object.keys({ ...previous, ...next })) {
    merged[key] = merge(live?.[key], previous?.[key], next?.[key], key);
  }
  return next === undefined && Object.values(merged).every((value) => value === undefined)
    ? undefined
    : merged;
}

function isMap(value: Json): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The only values that this server validates are those that a campaign gets wrong on purpose. */
export function rejectionOf({ spec }: Json): Outcome<Json> | undefined {
  if (spec?.ports?.some(({ nodePort }: Json) => nodePort < NODE_PORT_MIN)) {
    return invalid('spec.ports[0].nodePort: provided port is not in the valid range');
  }
  return spec?.template?.spec?.tolerations?.some(
    ({ operator, value }: Json) => operator === 'Exists' && value,
  )
    ? invalid("tolerations[0].operator: value must be empty when `operator` is 'Exists'")
    : undefined;
}
