/**
 * Accesses a bucket in etcd's database file (bbolt, file format 2) without starting etcd. etcdutl has no command
 * for this, and is not in the agent's image.
 */
import { readSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';

const MAGIC = 0xed0cdaed;
export const PAGE_HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const BUCKET_HEADER_BYTES = 16;
export const META_BYTES = 80;
export const BRANCH_PAGE = 0x01;
export const LEAF_PAGE = 0x02;
/** The relevant buckets have only a few entries. The limit also prevents an endless loop in a corrupt file. */
const READ_BYTES_MAX = 4 * 1024 * 1024;
const LEAVES_PER_TURN = 1_000;

type Entry = readonly [key: Buffer, value: Buffer];

type Reader = {
  readonly read: (position: number, length: number) => Buffer | Promise<Buffer>;
  leftBytes: number;
  /** The position in the file of each buffer that was read. Keys and values are views of these buffers. */
  readonly positions?: Map<ArrayBufferLike, number>;
};

/** Returns the entries of a small top-level bucket. A missing bucket is empty. @throws Error if the file is not readable */
export async function readBoltBucket(path: string, bucket: string): Promise<ReadonlyMap<string, Buffer>> {
  await using file = await open(path);
  return await readBucket(file, bucket, new Map());
}

/** Calls `visit` for each entry of a top-level bucket of any size, in key order. @throws Error if the file is not readable */
export async function walkBoltBucket(
  path: string,
  bucket: string,
  visit: (key: Buffer, value: Buffer) => void,
  signal: AbortSignal,
): Promise<void> {
  const visitLeaf = (leaf: Buffer): void => {
    for (const [key, value] of entriesOf(leaf)) {
      visit(key, value);
    }
  };
  await walkBoltLeaves(path, bucket, visitLeaf, signal);
}

/**
 * Calls `visit` for each leaf page of a top-level bucket, in key order, and returns the size of all pages that were read.
 * Reads synchronously, which is ten times as fast for single pages.
 * @throws Error if the file is not readable
 */
export async function walkBoltLeaves(
  path: string,
  bucket: string,
  visit: (leaf: Buffer) => void | Promise<void>,
  signal: AbortSignal,
): Promise<number> {
  await using file = await open(path);
  const read = (position: number, length: number): Buffer => {
    const buffer = Buffer.allocUnsafe(length);
    return complete(buffer, readSync(file.fd, buffer, 0, length, position));
  };
  const { size } = await file.stat();
  const reader = { read, leftBytes: size };

  let leaves = 0;
  for await (const leaf of leavesOfBucket(reader, bucket)) {
    await visit(leaf);
    if (++leaves % LEAVES_PER_TURN === 0) {
      await nextTurn(undefined, { signal });
    }
  }
  return size - reader.leftBytes;
}

/** Replaces a value with one of the same length. Data pages have no checksum. @throws Error if there is no such value */
export async function overwriteBoltValue(
  path: string,
  bucket: string,
  key: string,
  value: Uint8Array,
): Promise<void> {
  await using file = await open(path, 'r+');
  const positions = new Map<ArrayBufferLike, number>();
  const old = (await readBucket(file, bucket, positions)).get(key);
  const page = old && positions.get(old.buffer);
  if (page === undefined || old?.length !== value.length) {
    throw new Error(`the bbolt bucket ${bucket} has no value of ${value.length} bytes for ${key}`);
  }
  await file.write(value, 0, value.length, page + old.byteOffset);
}

/** Returns the size that etcd compares with its quota. bbolt preallocates up to 16 MiB more. @throws Error */
export async function readBoltSize(path: string): Promise<number> {
  await using file = await open(path);
  const { pages, pageBytes } = await readMeta(readerOf(file));
  return pages * pageBytes;
}

function readerOf(file: FileHandle): Reader['read'] {
  return async (position, length) => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
    return complete(buffer, bytesRead);
  };
}

async function readBucket(
  file: FileHandle,
  bucket: string,
  positions: Map<ArrayBufferLike, number>,
): Promise<ReadonlyMap<string, Buffer>> {
  const leaves = await Array.fromAsync(
    leavesOfBucket({ read: readerOf(file), leftBytes: READ_BYTES_MAX, positions }, bucket),
  );
  return new Map(leaves.flatMap(entriesOf).map(([key, value]) => [key.toString('latin1'), value]));
}

async function* leavesOfBucket(reader: Reader, bucket: string): AsyncGenerator<Buffer> {
  const { root, pageBytes } = await readMeta(reader.read);
  const buckets = await Array.fromAsync(leavesOf(reader, pageBytes, await readPage(reader, pageBytes, root)));
  const [, value] = buckets.flatMap(entriesOf).find(([name]) => name.toString('latin1') === bucket) ?? [];
  if (value !== undefined) {
    // A small bucket is stored inline, and has the root page 0.
    const id = Number(value.readBigUInt64LE(0));
    const page = id === 0 ? value.subarray(BUCKET_HEADER_BYTES) : await readPage(reader, pageBytes, id);
    yield* leavesOf(reader, pageBytes, page);
  }
}

async function readMeta(read: Reader['read']): Promise<ReturnType<typeof parseMeta>> {
  const first = parseMeta(await read(0, META_BYTES));
  const second = parseMeta(await read(first.pageBytes, META_BYTES));
  return second.transaction > first.transaction ? second : first;
}

/** Parses one of the first two pages. The one with the higher transaction is current. @throws Error */
export function parseMeta(page: Buffer) {
  const meta = page.subarray(PAGE_HEADER_BYTES);
  if (meta.readUInt32LE(0) !== MAGIC) {
    throw new Error('the file is not a bbolt database');
  }
  return {
    pageBytes: meta.readUInt32LE(8),
    root: Number(meta.readBigUInt64LE(16)),
    pages: Number(meta.readBigUInt64LE(40)),
    transaction: meta.readBigUInt64LE(48),
  };
}

async function readPage(reader: Reader, pageBytes: number, id: number): Promise<Buffer> {
  const start = await reader.read(id * pageBytes, pageBytes);
  const bytes = (start.readUInt32LE(12) + 1) * pageBytes;
  reader.leftBytes -= bytes;
  if (reader.leftBytes < 0) {
    throw new Error('the bbolt bucket is larger than expected');
  }
  const page = bytes === pageBytes ? start : await reader.read(id * pageBytes, bytes);
  reader.positions?.set(page.buffer, id * pageBytes);
  return page;
}

async function* leavesOf(reader: Reader, pageBytes: number, page: Buffer): AsyncGenerator<Buffer> {
  const flags = page.readUInt16LE(8);
  if (flags === BRANCH_PAGE) {
    for (const at of elementsOf(page)) {
      yield* leavesOf(
        reader,
        pageBytes,
        await readPage(reader, pageBytes, Number(page.readBigUInt64LE(at + 8))),
      );
    }
  } else if (flags === LEAF_PAGE) {
    yield page;
  } else {
    throw new Error(`a bbolt page has the unexpected type ${flags}`);
  }
}

function elementsOf(page: Buffer): readonly number[] {
  return Array.from(
    { length: page.readUInt16LE(10) },
    (_, index) => PAGE_HEADER_BYTES + index * ELEMENT_BYTES,
  );
}

function entriesOf(leaf: Buffer): readonly Entry[] {
  return elementsOf(leaf).map((at) => {
    const keyAt = at + leaf.readUInt32LE(at + 4);
    const valueAt = keyAt + leaf.readUInt32LE(at + 8);
    return [leaf.subarray(keyAt, valueAt), leaf.subarray(valueAt, valueAt + leaf.readUInt32LE(at + 12))];
  });
}

function complete(buffer: Buffer, bytesRead: number): Buffer {
  if (bytesRead < buffer.length) {
    throw new Error('the database file is truncated');
  }
  return buffer;
}
