import { rm, rmdir } from 'node:fs/promises';
import { errorCode } from '../../runtime/error-text.ts';
import type { ClusterPaths } from './cluster-paths-and-addresses.ts';

/**
 * Removes a cluster's state, including its volumes. The directory itself is removed only if it is then empty, because
 * the user can choose any directory.
 */
export async function removeState(paths: ClusterPaths): Promise<void> {
  // Remove cluster.json first, so that a partly removed cluster is not mistaken for a valid one.
  for (const path of [paths.clusterFile, paths.apiFile, paths.volumes, paths.runs, paths.logs]) {
    await rm(path, { recursive: true, force: true });
  }
  try {
    await rmdir(paths.folder);
  } catch (error) {
    if (!IGNORED_CODES.has(errorCode(error) ?? '')) {
      throw error;
    }
  }
}

/** The directory contains other files, is already gone, or cannot be removed from its parent. */
const IGNORED_CODES: ReadonlySet<string> = new Set([
  'ENOTEMPTY',
  'EEXIST',
  'ENOENT',
  'EACCES',
  'EPERM',
  'EBUSY',
]);
