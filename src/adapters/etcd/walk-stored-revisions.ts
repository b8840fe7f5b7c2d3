/** Reads the puts and deletions in etcd's database file. It allocates nothing for each of them, because there can be millions. */

import { ELEMENT_BYTES, PAGE_HEADER_BYTES, walkBoltLeaves } from './read-bbolt-bucket.ts';

/** The key of an entry is its revision. A deletion has one more byte. */
const REVISION_KEY_BYTES = 17;

/** The protobuf tags of `mvccpb.KeyValue`. */
const TAGS = { key: 0x0a, value: 0x2a, lease: 0x30 } as const;
const LENGTH_DELIMITED = 2;

/** One stored revision of one key. The object is reused for the next revision. */
export class StoredRevision {
  /** The key and the value are ranges of this buffer. */
  page: Buffer = Buffer.alloc(0);
  keyStart = 0;
  keyEnd = 0;
  valueStart = 0;
  valueEnd = 0;
  revision = 0;
  isDeletion = false;
  isLeased = false;
  /** The space that the revision takes in its page. */
  bytes = 0;
  #at = 0;

  get key(): Buffer {
    return this.page.subarray(this.keyStart, this.keyEnd);
  }

  get value(): Buffer {
    return this.page.subarray(this.valueStart, this.valueEnd);
  }

  /** Reads the element of a leaf page at the offset `element`. */
  read(page: Buffer, element: number): void {
    const nameAt = element + page.readUInt32LE(element + 4);
    const nameBytes = page.readUInt32LE(element + 8);
    const end = nameAt + nameBytes + page.readUInt32LE(element + 12);
    if (end > page.length || nameBytes < REVISION_KEY_BYTES) {
      throw new Error('the database has an entry that is not a revision');
    }

    this.page = page;
    this.revision = page.readUInt32BE(nameAt) * 2 ** 32 + page.readUInt32BE(nameAt + 4);
    this.isDeletion = nameBytes > REVISION_KEY_BYTES;
    this.bytes = ELEMENT_BYTES + end - nameAt;
    this.keyStart = this.keyEnd = this.valueStart = this.valueEnd = 0;
    this.isLeased = false;

    for (this.#at = nameAt + nameBytes; this.#at < end; ) {
      const tag = this.#varint();
      const number = this.#varint();
      const start = this.#at;
      this.#at += (tag & 7) === LENGTH_DELIMITED ? number : 0;
      if (tag === TAGS.key) {
        this.keyStart = start;
        this.keyEnd = Math.min(end, this.#at);
      } else if (tag === TAGS.value) {
        this.valueStart = start;
        this.valueEnd = this.#at;
      } else if (tag === TAGS.lease) {
        this.isLeased = number !== 0;
      }
    }
  }

  /** The result is not exact above 2^53, which only lease IDs reach. */
  #varint(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.page[this.#at++] ?? 0;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) {
        return value;
      }
    }
  }
}

/**
 * Calls `visit` for each revision, oldest first, and awaits `afterPage` after each page. Returns the size of the pages
 * that hold the revisions.
 * @throws Error if the file is not readable
 */
export function walkStoredRevisions(
  file: string,
  visit: (stored: StoredRevision) => void,
  signal: AbortSignal,
  afterPage?: (bytes: number) => void | Promise<void>,
): Promise<number> {
  const stored = new StoredRevision();
  const visitLeaf = (leaf: Buffer): void | Promise<void> => {
    const end = PAGE_HEADER_BYTES + leaf.readUInt16LE(10) * ELEMENT_BYTES;
    for (let element = PAGE_HEADER_BYTES; element < end; element += ELEMENT_BYTES) {
      stored.read(leaf, element);
      visit(stored);
    }
    return afterPage?.(leaf.length);
  };
  return walkBoltLeaves(file, 'key', visitLeaf, signal);
}
