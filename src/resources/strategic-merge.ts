/**
 * Implements the Kubernetes strategic merge patch, as in `kubectl patch` (apimachinery's `strategicpatch`, 1.34). Maps
 * are merged field by field, and lists are merged by key if they have one. `null` removes a field, and the `$patch`
 * directive can be `delete` or `replace`.
 */
import type { PassThrough } from '../api/types/kubernetes.ts';

/** The merge key of each list, by path, such as `containers.env`. */
export type MergeKeys = ReadonlyMap<string, string>;

const DIRECTIVE = '$patch';
const DIRECTIVES: readonly unknown[] = ['delete', 'replace'];

/** A Pod spec is about 15 levels deep. */
const DEPTH_MAX = 32;

/** Returns why `patch` cannot be merged, such as `containers[0] has no name`, or undefined if the patch is valid. */
export function findPatchFault(patch: unknown, keys: MergeKeys): string | undefined {
  return faultIn(patch, keys, { path: '', field: '', depth: 0 });
}

/** Returns `base` with `patch` merged into it. The patch must have passed `findPatchFault`. */
export function strategicMerge(base: PassThrough, patch: PassThrough, keys: MergeKeys): PassThrough {
  return mergeMaps(base, patch, keys, '');
}

type Place = { readonly path: string; readonly field: string; readonly depth: number };

function faultIn(patch: unknown, keys: MergeKeys, { path, field, depth }: Place): string | undefined {
  if (depth > DEPTH_MAX) {
    return `${field.slice(0, 100)}… is nested too deeply`;
  }
  if (Array.isArray(patch)) {
    const key = keys.get(path);
    return firstOf(patch.entries(), ([index, item]) => {
      const at = `${field}[${index}]`;
      const hasMergeKey =
        key === undefined || (isMap(item) && (item[DIRECTIVE] === 'replace' || item[key] != null));
      return hasMergeKey ? faultIn(item, keys, { path, field: at, depth: depth + 1 }) : `${at} has no ${key}`;
    });
  }
  if (!isMap(patch)) {
    return undefined;
  }
  return firstOf(Object.entries(patch), ([name, value]) => {
    if (name === DIRECTIVE) {
      return DIRECTIVES.includes(value) ? undefined : `${childPath(field, name)} must be delete or replace`;
    }
    return name.startsWith('$')
      ? `${childPath(field, name)} is an unsupported patch directive; use ${DIRECTIVE} to delete or replace a value`
      : faultIn(value, keys, {
          path: childPath(path, name),
          field: childPath(field, name),
          depth: depth + 1,
        });
  });
}

function mergeMaps(base: PassThrough, patch: PassThrough, keys: MergeKeys, path: string): PassThrough {
  const { [DIRECTIVE]: directive, ...fields } = patch;
  if (directive === 'delete') {
    return {};
  }
  // A field that is not set must not determine the order, on which the digest of a template depends.
  const kept = Object.entries(base).filter(([, value]) => value !== undefined);
  const merged = new Map(directive === 'replace' ? [] : kept);
  for (const [name, value] of Object.entries(fields)) {
    if (value === null) {
      merged.delete(name);
    } else {
      merged.set(name, mergeValues(merged.get(name), value, keys, childPath(path, name)));
    }
  }
  return Object.fromEntries(merged);
}

function mergeValues(base: unknown, patch: unknown, keys: MergeKeys, path: string): unknown {
  if (Array.isArray(patch)) {
    const key = keys.get(path);
    return key === undefined
      ? patch.map((item) => mergeValues(undefined, item, keys, path))
      : mergeLists(Array.isArray(base) ? base : [], patch, { keys, path, key });
  }
  return isMap(patch) ? mergeMaps(isMap(base) ? base : {}, patch, keys, path) : patch;
}

/**
 * Merges two lists by key. New items come first. Existing items keep their order, because Kubernetes starts containers
 * and expands variables in that order.
 */
function mergeLists(
  base: readonly PassThrough[],
  patch: readonly PassThrough[],
  { keys, path, key }: { readonly keys: MergeKeys; readonly path: string; readonly key: string },
): readonly PassThrough[] {
  const isReplaced = patch.some((item) => item[DIRECTIVE] === 'replace');
  const deleted = new Set(patch.filter((item) => item[DIRECTIVE] === 'delete').map((item) => item[key]));
  const before = isReplaced ? [] : base.filter((item) => !deleted.has(item[key]));
  const merged = new Map<unknown, { readonly from: PassThrough | undefined; readonly item: PassThrough }>();
  for (const item of patch.filter((each) => each[DIRECTIVE] === undefined)) {
    const known = merged.get(item[key]);
    const from = known === undefined ? before.find((each) => each[key] === item[key]) : known.from;
    merged.set(item[key], { from, item: mergeMaps(known?.item ?? from ?? {}, item, keys, path) });
  }
  const touched = new Set([...merged.values()].map(({ from }) => from));
  const untouched = before.filter((item) => !touched.has(item));
  const placed: PassThrough[] = [];
  for (const { from, item } of merged.values()) {
    const place = from === undefined ? 0 : before.indexOf(from);
    while (untouched[0] !== undefined && before.indexOf(untouched[0]) < place) {
      placed.push(...untouched.splice(0, 1));
    }
    placed.push(item);
  }
  return [...placed, ...untouched];
}

function childPath(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

function isMap(value: unknown): value is PassThrough {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function firstOf<T>(values: Iterable<T>, find: (value: T) => string | undefined): string | undefined {
  for (const value of values) {
    const found = find(value);
    if (found !== undefined) {
      return found;
    }
  }
  return undefined;
}
