/**
 * Tracks the last UID of each cluster name. A cluster can be deleted and re-created under the same name between two
 * reconciles.
 */
export class ClusterUidTracker {
  readonly #uids = new Map<string, string>();

  /** Returns whether the cluster with this `key` had a different UID at the previous call. */
  wasRecreated(key: string, uid: string): boolean {
    const last = this.#uids.get(key);
    this.#uids.set(key, uid);
    return last !== undefined && last !== uid;
  }

  /** Removes the entry of a deleted cluster. */
  forget(key: string): void {
    this.#uids.delete(key);
  }
}
