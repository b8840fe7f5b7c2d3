import type { LiveObject } from '../../adapters/kube/kube-object.ts';

/** Shows whether somebody else has changed an object: its generation, or its resourceVersion if it has none. */
export type LiveMark = { readonly uid: string; readonly mark: string };

/** The mark of an object as the API server has it. */
export function markOf({ metadata }: Pick<LiveObject, 'metadata'>): LiveMark {
  return { uid: metadata.uid, mark: String(metadata.generation ?? metadata.resourceVersion) };
}
