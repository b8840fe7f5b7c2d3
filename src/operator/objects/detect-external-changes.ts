import type { LiveObject } from '../../adapters/kube/kube-object.ts';

/** Detects external changes to an object. `mark` is its generation, or its resourceVersion if it has no generation. */
export type VersionMark = { readonly uid: string; readonly mark: string };

/** Returns the version mark of an object that was read from the API server. */
export function versionMarkOf({ metadata }: Pick<LiveObject, 'metadata'>): VersionMark {
  return { uid: metadata.uid, mark: String(metadata.generation ?? metadata.resourceVersion) };
}
