/**
 * Which object each name stood for last: a cluster may be deleted, and another one of its name created, between two
 * reconciles.
 */
export class Incarnations {
  readonly #uids = new Map<string, string>();

  /** Whether the cluster of `key` had another UID at the last call. */
  isAnother(key: string, uid: string): boolean {
    const last = this.#uids.get(key);
    this.#uids.set(key, uid);
    return last !== undefined && last !== uid;
  }

  /** For a cluster that is gone. */
  forget(key: string): void {
    this.#uids.delete(key);
  }
}
