/**
 * Accesses a small bucket in etcd's database file (bbolt, file format 2) without starting etcd. etcdutl has no command
 * for this, and is not in the agent's image.
 */
import { type FileHandle, open } from 'node:fs/promises';

const MAGIC = 0xed0cdaed;
const PAGE_HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const BUCKET_HEADER_BYTES = 16;
const META_BYTES = 80;
const BRANCH_PAGE = 0x01;
const LEAF_PAGE = 0x02;
/** The relevant buckets have only a few entries. The limit also prevents an endless loop in a corrupt file. */
const READ_BYTES_MAX = 4 * 1024 * 1024;

type Reader = {
  readonly file: FileHandle;
  readonly pageBytes: number;
  leftBytes: number;
  /** The position in the file of each buffer that was read. Keys and values are views of these buffers. */
  readonly positions: Map<ArrayBufferLike, number>;
};

/** Returns the entries of a top-level bucket. A missing bucket is empty. @throws Error if the file is not readable */
export async function readBoltBucket(path: string, bucket: string): Promise<ReadonlyMap<string, Buffer>> {
  await using file = await open(path);
  return await readBucket(file, bucket, new Map());
}

/** Replaces a value with one of the same length. Data pages have no checksum. @throws Error if there is no such value */
export async function overwriteBoltValue(
  path: string,
  bucket: string,
  key: string,
  value: Uint8Array,
): Promise<void> {
  await using file = await open(path, 'r+');
  const positions: Reader['positions'] = new Map();
  const old = (await readBucket(file, bucket, positions)).get(key);
  const page = old && positions.get(old.buffer);
  if (page === undefined || old?.length !== value.length) {
    throw new Error(`the bbolt bucket ${bucket} has no value of ${value.length} bytes for ${key}`);
  }
  await file.write(value, 0, value.length, page + old.byteOffset);
}

async function readBucket(
  file: FileHandle,
  bucket: string,
  positions: Reader['positions'],
): Promise<ReadonlyMap<string, Buffer>> {
  const first = await readMeta(file, 0);
  const second = await readMeta(file, first.pageBytes);
  const { root, pageBytes } = second.transaction > first.transaction ? second : first;
  const reader = { file, pageBytes, leftBytes: READ_BYTES_MAX, positions };
  const value = new Map(await entriesOf(reader, await readPage(reader, root))).get(bucket);
  if (value === undefined) {
    return new Map();
  }
  // A small bucket is stored inline, and has the root page 0.
  const pageId = Number(value.readBigUInt64LE(0));
  const page = pageId === 0 ? value.subarray(BUCKET_HEADER_BYTES) : await readPage(reader, pageId);
  return new Map(await entriesOf(reader, page));
}

async function readMeta(file: FileHandle, position: number) {
  const meta = (await readAt(file, position, META_BYTES)).subarray(PAGE_HEADER_BYTES);
  if (meta.readUInt32LE(0) !== MAGIC) {
    throw new Error('the file is not a bbolt database');
  }
  return {
    pageBytes: meta.readUInt32LE(8),
    root: Number(meta.readBigUInt64LE(16)),
    transaction: meta.readBigUInt64LE(48),
  };
}

async function readPage(reader: Reader, id: number): Promise<Buffer> {
  const { file, pageBytes } = reader;
  const overflowPages = (await readAt(file, id * pageBytes, PAGE_HEADER_BYTES)).readUInt32LE(12);
  const bytes = (overflowPages + 1) * pageBytes;
  reader.leftBytes -= bytes;
  if (reader.leftBytes < 0) {
    throw new Error(`the bbolt bucket is larger than ${READ_BYTES_MAX} bytes`);
  }
  const page = await readAt(file, id * pageBytes, bytes);
  reader.positions.set(page.buffer, id * pageBytes);
  return page;
}

async function entriesOf(reader: Reader, page: Buffer): Promise<readonly (readonly [string, Buffer])[]> {
  const flags = page.readUInt16LE(8);
  const entries: (readonly [string, Buffer])[] = [];
  for (let index = 0; index < page.readUInt16LE(10); index++) {
    const at = PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
    if (flags === BRANCH_PAGE) {
      entries.push(
        ...(await entriesOf(reader, await readPage(reader, Number(page.readBigUInt64LE(at + 8))))),
      );
    } else if (flags === LEAF_PAGE) {
      const keyAt = at + page.readUInt32LE(at + 4);
      const valueAt = keyAt + page.readUInt32LE(at + 8);
      entries.push([
        page.toString('latin1', keyAt, valueAt),
        page.subarray(valueAt, valueAt + page.readUInt32LE(at + 12)),
      ]);
    } else {
      throw new Error(`a bbolt page has the unexpected type ${flags}`);
    }
  }
  return entries;
}

async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
  if (bytesRead < length) {
    throw new Error('the database file is truncated');
  }
  return buffer;
}
