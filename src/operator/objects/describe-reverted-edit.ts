import { isDeepStrictEqual } from 'node:util';
import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { OPERATOR_FIELD_MANAGER } from './ownership.ts';

const FIELDS_MAX = 5;

/**
 * Compares an object before and after an apply. Returns a message if the apply overwrote the edit of another client.
 * `isRepeated` means that the same content was applied before, so that every difference comes from such an edit.
 */
export function describeRevertedEdit(
  before: LiveObject,
  after: LiveObject,
  isRepeated: boolean,
): string | undefined {
  // A manager loses exactly those fields to which the apply gives another value.
  const editors = editsOf(before)
    .filter(
      ({ manager, fieldsV1 }) =>
        manager !== OPERATOR_FIELD_MANAGER &&
        !editsOf(after).some(
          (kept) => kept.manager === manager && isDeepStrictEqual(kept.fieldsV1, fieldsV1),
        ),
    )
    .map(({ manager }) => manager);
  const fields = changedFields(contentOf(before), contentOf(after), '');
  if (fields.length === 0 || (editors.length === 0 && !isRepeated)) {
    return undefined;
  }

  const by = [...new Set(editors)].join(', ') || 'another client';
  return `Reverted an edit of ${after.kind} ${after.metadata.name} by ${by}: ${fields.slice(0, FIELDS_MAX).join(', ')}.`;
}

/** Returns the entries of `managedFields`, except those of the status. */
export function editsOf({ metadata }: Pick<LiveObject, 'metadata'>) {
  return (metadata.managedFields ?? []).filter(({ subresource }) => subresource !== 'status');
}

function contentOf(object: LiveObject): object {
  const { labels, annotations } = object.metadata;
  return { ...object, metadata: { labels, annotations }, status: undefined };
}

function changedFields(before: unknown, after: unknown, path: string): readonly string[] {
  if (!isMap(before) || !isMap(after)) {
    return isDeepStrictEqual(before, after) ? [] : [path.slice(1)];
  }
  return Object.keys({ ...before, ...after }).flatMap((key) =>
    changedFields(before[key], after[key], `${path}.${key}`),
  );
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
