/**
 * Measures what fills a snapshot. The first pass counts the revisions of each key, and estimates the size of each prefix.
 * The second pass then knows which revisions are current, and which prefixes are large enough to be summed exactly.
 */

import { stat } from 'node:fs/promises';
import { PAGE_HEADER_BYTES, walkBoltLeaves } from '../../adapters/etcd/read-bbolt-bucket.ts';
import { readDatabaseProgress } from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import { type StoredRevision, walkStoredRevisions } from '../../adapters/etcd/walk-stored-revisions.ts';
import { escapeKey } from '../../model/escape-key.ts';
import { PrefixSketch, Ranking, RevisionCounts, RollingHash } from './key-tables.ts';
import type { PrefixUsage, UsageOptions, UsageReport } from './usage-report.ts';

/** Smaller prefixes are not listed. */
const SHARE_MIN = 0.001;
const CHILDREN_MAX = 10;
const PERCENT_STEP = 10;
/** A snapshot ends with a hash after its last page. */
const PAGE_ALIGNMENT = 512;
const PAGE_BYTES = 4_096;

type Node = {
  readonly prefix: Buffer;
  readonly children: Map<number, Node>;
  keys: number;
  liveBytes: number;
  historyBytes: number;
};

/** @throws Error if the file is not an etcd database */
export async function measureUsage(
  file: string,
  options: UsageOptions,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<UsageReport> {
  const { size } = await stat(file);
  const afterPage = percentReporter('Reading the keys', 2 * size, onProgress);

  const tally = new Tally(options);
  const keyPageBytes = await walkStoredRevisions(file, (stored) => tally.count(stored), signal, afterPage);
  await walkStoredRevisions(file, (stored) => tally.sum(stored), signal, afterPage);

  const databaseBytes = size - (size % PAGE_ALIGNMENT);
  const leaseBytes = await walkBoltLeaves(file, 'lease', () => undefined, signal);
  const inUseBytes = Math.min(databaseBytes, keyPageBytes + leaseBytes);
  const { compactRevision } = await readDatabaseProgress(file);
  const { root, totalBytes, largest, rewritten } = tally;
  const { keys, liveBytes, historyBytes, children } = usageOf(root, totalBytes * SHARE_MIN);
  return {
    revision: Math.max(1, tally.revision, Number(compactRevision)),
    databaseBytes,
    inUseBytes,
    keys,
    liveBytes,
    historyBytes,
    freedByDefragmentationBytes: Math.max(0, databaseBytes - leaseBytes - tally.allPages.bytes),
    freedByCompactionBytes:
      tally.revision > compactRevision ? Math.max(0, tally.allPages.bytes - tally.livePages.bytes) : 0,
    prefixes: [...children],
    largestKeys: largest.entries.map(({ key, score }) => ({ key: escapeKey(key), bytes: score })),
    mostRewrittenKeys: rewritten.entries.map(({ key, score }) => ({ key: escapeKey(key), revisions: score })),
  };
}

/** Returns a function that adds up bytes, and reports each new step of their share of `totalBytes`. */
export function percentReporter(
  title: string,
  totalBytes: number,
  onProgress: (text: string) => void,
): (bytes: number) => void {
  let [sum, shown] = [0, -1];
  return (bytes) => {
    sum += bytes;
    const percent = Math.floor((Math.min(1, sum / totalBytes) * 100) / PERCENT_STEP) * PERCENT_STEP;
    if (percent !== shown) {
      shown = percent;
      onProgress(`${title}: ${percent}%`);
    }
  };
}

/** Computes the size of the pages into which a defragmentation packs revisions. It fills each page to 90%. */
class PackedPages {
  #closedBytes = 0;
  #openBytes = PAGE_HEADER_BYTES;
  #entries = 0;

  get bytes(): number {
    return this.#closedBytes + Math.ceil(this.#openBytes / PAGE_BYTES) * PAGE_BYTES;
  }

  add(bytes: number): void {
    // A page grows until it has two entries.
    if (this.#entries >= 2 && this.#openBytes + bytes > 0.9 * PAGE_BYTES) {
      this.#closedBytes = this.bytes;
      this.#openBytes = PAGE_HEADER_BYTES;
      this.#entries = 0;
    }
    this.#openBytes += bytes;
    this.#entries++;
  }
}

class Tally {
  readonly allPages = new PackedPages();
  readonly livePages = new PackedPages();
  readonly root = nodeOf(Buffer.alloc(0));
  readonly largest = new Ranking();
  readonly rewritten = new Ranking();
  totalBytes = 0;
  revision = 0;
  readonly #options: UsageOptions;
  readonly #hash = new RollingHash();
  readonly #counts = new RevisionCounts();
  readonly #sketch = new PrefixSketch();
  /** The root, and the large prefixes of the current key. */
  readonly #path: Node[] = [this.root];

  constructor(options: UsageOptions) {
    this.#options = options;
  }

  count({ page, keyStart, keyEnd, bytes, revision }: StoredRevision): void {
    const { separator, depth } = this.#options;
    const hash = this.#hash;
    hash.reset();
    for (let at = keyStart, level = 0; at < keyEnd; at++) {
      const byte = page[at] ?? 0;
      hash.add(byte);
      if (byte === separator && at > keyStart && level++ < depth) {
        this.#sketch.add(hash, bytes);
      }
    }

    this.#counts.add(hash);
    this.totalBytes += bytes;
    this.revision = revision;
  }

  sum(stored: StoredRevision): void {
    const levels = this.#descend(stored);
    const revisions = this.#counts.totalOf(this.#hash);
    // A restore that raises the revision leaves an entry without a key.
    const isKey = stored.keyEnd > stored.keyStart;
    const isLive = this.#counts.take(this.#hash) === 0 && !stored.isDeletion && isKey;
    this.allPages.add(stored.bytes);
    if (isLive) {
      this.livePages.add(stored.bytes);
    }

    for (let level = 0; level < levels; level++) {
      const node = this.#path[level] ?? this.root;
      node.keys += Number(isLive);
      node.liveBytes += isLive ? stored.bytes : 0;
      node.historyBytes += isLive ? 0 : stored.bytes;
    }
    if (isKey && revisions > 1 && this.rewritten.accepts(revisions)) {
      this.rewritten.add(stored.key, revisions);
    }
    if (isLive && this.largest.accepts(stored.bytes)) {
      this.largest.add(stored.key, stored.bytes);
    }
  }

  /** Hashes the key, fills `#path`, and returns its length. */
  #descend({ page, keyStart, keyEnd }: StoredRevision): number {
    const { separator, depth } = this.#options;
    const hash = this.#hash;
    let parent: Node | undefined = this.root;
    let levels = 1;
    hash.reset();

    for (let at = keyStart; at < keyEnd; at++) {
      const byte = page[at] ?? 0;
      hash.add(byte);
      if (byte !== separator || at === keyStart || parent === undefined) {
        continue;
      }
      if (levels > depth || this.#sketch.upperBoundOf(hash) < this.totalBytes * SHARE_MIN) {
        parent = undefined;
        continue;
      }
      const known: Node | undefined = parent.children.get(hash.id);
      const node: Node = known ?? nodeOf(Buffer.from(page.subarray(keyStart, at + 1)));
      if (known === undefined) {
        parent.children.set(hash.id, node);
      }
      this.#path[levels++] = node;
      parent = node;
    }
    return levels;
  }
}

function nodeOf(prefix: Buffer): Node {
  return { prefix, children: new Map(), keys: 0, liveBytes: 0, historyBytes: 0 };
}

function usageOf({ prefix, children, ...totals }: Node, bytesMin: number): PrefixUsage {
  const bytesOf = ({ liveBytes, historyBytes }: Node): number => liveBytes + historyBytes;
  return {
    prefix: escapeKey(prefix),
    ...totals,
    children: [...children.values()]
      .filter((child) => bytesOf(child) >= bytesMin)
      .toSorted((a, b) => bytesOf(b) - bytesOf(a))
      .slice(0, CHILDREN_MAX)
      .map((child) => usageOf(child, bytesMin)),
  };
}
