/**
 * Finds the last revision in a snapshot while the snapshot is streamed. etcd does not report that revision, and a
 * member that is being written to has moved on between its status response and the start of the snapshot.
 *
 * The revision is the last key of the bbolt bucket `key`. Free pages can hold both older and newer keys, so the scanner
 * notes the last element of every page, and follows the tree once all pages have passed.
 */
import {
  BRANCH_PAGE,
  BUCKET_HEADER_BYTES,
  ELEMENT_BYTES,
  LEAF_PAGE,
  META_BYTES,
  PAGE_HEADER_BYTES,
  parseMeta,
} from './read-bbolt-bucket.ts';

const KEY_BUCKET = 'key';
const BUCKET_FLAG = 0x01;
/** A key is the revision, an underscore and the position within the revision. A deletion has one more byte. */
const REVISION_KEY_BYTES = 17;
const PAGES_PER_BLOCK = 65_536;
const DEPTH_MAX = 16;

type PendingRead = { readonly end: number; readonly length: number; readonly use: (bytes: Buffer) => void };

export class SnapshotRevisionScanner {
  #rest: Buffer = Buffer.alloc(0);
  #previous: Buffer = Buffer.alloc(0);
  #page = 0;
  #meta: ReturnType<typeof parseMeta> | undefined;
  #isUnreadable = false;
  /** For each page: the revision of a leaf's last key, or the negated number of a branch's last child. 2 MB per GiB. */
  readonly #ends: Float64Array[] = [];
  /** The same for the root of the bucket `key`, by the page that names the bucket. */
  readonly #buckets = new Map<number, number>();
  #rootPages: readonly number[] = [];
  /** By the page in which they end, because an element can lie in the overflow pages of its leaf. */
  readonly #pending = new Map<number, PendingRead[]>();

  push(chunk: Uint8Array): void {
    if (this.#isUnreadable) {
      return;
    }
    const view = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    let bytes = this.#rest.length === 0 ? view : Buffer.concat([this.#rest, view]);
    try {
      this.#meta ??= bytes.length < META_BYTES ? undefined : parseMeta(bytes);
      const pageBytes = Math.max(META_BYTES, this.#meta?.pageBytes ?? Infinity);
      for (; bytes.length >= pageBytes; bytes = bytes.subarray(pageBytes)) {
        this.#scan(bytes.subarray(0, pageBytes));
      }
      this.#rest = bytes;
    } catch {
      this.#isUnreadable = true;
    }
  }

  /** The last revision, or undefined if the snapshot has no keys or is not a bbolt database. */
  get revision(): bigint | undefined {
    let end = this.#rootPages.map((page) => this.#buckets.get(page)).find((each) => each !== undefined) ?? 0;
    for (let depth = 0; end < 0 && depth < DEPTH_MAX; depth++) {
      end = this.#ends[Math.floor(-end / PAGES_PER_BLOCK)]?.[-end % PAGES_PER_BLOCK] ?? 0;
    }
    return end > 0 && !this.#isUnreadable ? BigInt(end) : undefined;
  }

  #scan(page: Buffer): void {
    const id = this.#page++;
    if (id === 1) {
      const second = parseMeta(page);
      this.#meta = second.transaction > (this.#meta?.transaction ?? 0n) ? second : this.#meta;
    }
    const [flags, count] = [page.readUInt16LE(8), page.readUInt16LE(10)];
    const isPage = page.readUInt32LE(0) === id && count > 0 && elementAt(count) <= page.length;
    if (isPage && flags === BRANCH_PAGE) {
      this.#setEnd(id, -page.readUInt32LE(elementAt(count - 1) + 8));
    } else if (isPage && flags === LEAF_PAGE) {
      this.#scanLeaf(id, page, count);
    }
    if (isPage && id === this.#meta?.root) {
      const childOf = (_: unknown, index: number): number => page.readUInt32LE(elementAt(index) + 8);
      this.#rootPages = flags === BRANCH_PAGE ? Array.from({ length: count }, childOf) : [id];
    }
    for (const { end, length, use } of this.#pending.get(id) ?? []) {
      const bytes =
        end < length
          ? Buffer.concat([this.#previous.subarray(end - length), page])
          : page.subarray(end - length);
      use(bytes.subarray(0, length));
    }
    this.#pending.delete(id);
    this.#previous = page;
  }

  #scanLeaf(id: number, page: Buffer, count: number): void {
    const read = (at: number, length: number, use: PendingRead['use']): void => {
      const end = at + page.readUInt32LE(at + 4) + length;
      const later = Math.floor((end - 1) / page.length);
      const pending = this.#pending.get(id + later) ?? [];
      this.#pending.set(id + later, [...pending, { end: end - later * page.length, length, use }]);
    };
    const last = elementAt(count - 1);
    if (page.readUInt32LE(last) !== BUCKET_FLAG) {
      if (page.readUInt32LE(last + 8) >= REVISION_KEY_BYTES) {
        read(last, REVISION_KEY_BYTES, (key) => this.#setEnd(id, Number(key.readBigUInt64BE(0))));
      }
      return;
    }
    for (let at = PAGE_HEADER_BYTES; at <= last; at += ELEMENT_BYTES) {
      const length = KEY_BUCKET.length + page.readUInt32LE(at + 12);
      if (page.readUInt32LE(at + 8) === KEY_BUCKET.length && length <= page.length) {
        read(at, length, (entry) => this.#noteBucket(id, entry));
      }
    }
  }

  #noteBucket(id: number, entry: Buffer): void {
    const value = entry.subarray(KEY_BUCKET.length);
    if (entry.toString('latin1', 0, KEY_BUCKET.length) !== KEY_BUCKET || value.length < BUCKET_HEADER_BYTES) {
      return;
    }
    // A small bucket is stored inline, and has the root page 0.
    const inline = value.subarray(BUCKET_HEADER_BYTES);
    const count = inline.length < PAGE_HEADER_BYTES ? 0 : inline.readUInt16LE(10);
    const at = elementAt(count - 1);
    const end =
      count === 0 ? -value.readUInt32LE(0) : Number(inline.readBigUInt64BE(at + inline.readUInt32LE(at + 4)));
    this.#buckets.set(id, end);
  }

  #setEnd(id: number, end: number): void {
    const index = Math.floor(id / PAGES_PER_BLOCK);
    const block = this.#ends[index] ?? new Float64Array(PAGES_PER_BLOCK);
    block[id % PAGES_PER_BLOCK] = end;
    this.#ends[index] = block;
  }
}

function elementAt(index: number): number {
  return PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
}
