/**
 * On the StatefulSet: the ordinals of members removed by a scale-down, whose volumes are deleted after they have left.
 */
export const VOLUMES_TO_DELETE_ANNOTATION = 'etcd.etcd.io/volumes-to-delete';

/** Formats the value of the annotation. */
export function volumesToDeleteText(ordinals: readonly number[]): string {
  return ordinals.join(',');
}

/** Parses the ordinals from the annotation value. Returns an empty list if the value is missing or malformed. */
export function volumesToDeleteIn(text: string | undefined): readonly number[] {
  return /^\d(,\d)*$/.test(text ?? '') ? (text ?? '').split(',').map(Number) : [];
}
