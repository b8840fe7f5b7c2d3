/**
 * Kubernetes' strategic merge: what `kubectl patch` does (apimachinery's `strategicpatch`, 1.34). Maps are merged field by
 * field, and lists by a key where they have one; `null` removes a field, and `$patch` says `delete` or `replace`.
 */
import type { PassThrough } from '../api/types/kubernetes.ts';

/** Keys of lists by their path, such as `containers.env`. */
export type MergeKeys = ReadonlyMap<string, string>;

const DIRECTIVE = '$patch';
const DIRECTIVES: readonly unknown[] = ['delete', 'replace'];

/** A Pod's spec has about fifteen levels. */
const DEPTH_MAX = 32;

/** What of `patch` cannot be merged, such as `containers[0] has no name`; undefined if all can. */
export function patchFault(patch: unknown, keys: MergeKeys): string | undefined {
  return faultIn(patch, keys, { path: '', field: '', depth: 0 });
}

/** `own` with `patch` merged into it. The patch must have no fault. */
export function strategicMerge(own: PassThrough, patch: PassThrough, keys: MergeKeys): PassThrough {
  return mergeMaps(own, patch, keys, '');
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
      const isWhole =
        key === undefined || (isMap(item) && (item[DIRECTIVE] === 'replace' || item[key] != null));
      return isWhole ? faultIn(item, keys, { path, field: at, depth: depth + 1 }) : `${at} has no ${key}`;
    });
  }
  if (!isMap(patch)) {
    return undefined;
  }
  return firstOf(Object.entries(patch), ([name, value]) => {
    if (name === DIRECTIVE) {
      return DIRECTIVES.includes(value) ? undefined : `${below(field, name)} is neither delete nor replace`;
    }
    return name.startsWith('$')
      ? `${below(field, name)} is for programs that compute a patch; ${DIRECTIVE} removes and replaces`
      : faultIn(value, keys, { path: below(path, name), field: below(field, name), depth: depth + 1 });
  });
}

function mergeMaps(own: PassThrough, patch: PassThrough, keys: MergeKeys, path: string): PassThrough {
  const { [DIRECTIVE]: directive, ...fields } = patch;
  if (directive === 'delete') {
    return {};
  }
  const merged = new Map(directive === 'replace' ? [] : Object.entries(own));
  for (const [name, value] of Object.entries(fields)) {
    if (value === null) {
      merged.delete(name);
    } else {
      merged.set(name, mergeValues(merged.get(name), value, keys, below(path, name)));
    }
  }
  return Object.fromEntries(merged);
}

function mergeValues(own: unknown, patch: unknown, keys: MergeKeys, path: string): unknown {
  if (Array.isArray(patch)) {
    const key = keys.get(path);
    return key === undefined
      ? patch.map((item) => mergeValues(undefined, item, keys, path))
      : mergeLists(Array.isArray(own) ? own : [], patch, { keys, path, key });
  }
  return isMap(patch) ? mergeMaps(isMap(own) ? own : {}, patch, keys, path) : patch;
}

/** New items come first, and the others keep their order, in which Kubernetes starts containers and expands variables. */
function mergeLists(
  own: readonly PassThrough[],
  patch: readonly PassThrough[],
  { keys, path, key }: { readonly keys: MergeKeys; readonly path: string; readonly key: string },
): readonly PassThrough[] {
  const isReplaced = patch.some((item) => item[DIRECTIVE] === 'replace');
  const deleted = new Set(patch.filter((item) => item[DIRECTIVE] === 'delete').map((item) => item[key]));
  const before = isReplaced ? [] : own.filter((item) => !deleted.has(item[key]));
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

function below(path: string, name: string): string {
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
