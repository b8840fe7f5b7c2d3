/**
 * The index of a history repeats its old segment names as runs, and its manifests, so that reading the catalog costs
 * the same at any age. An index is only a cache: without a readable one, the catalog is built from the objects.
 */
import { buffer } from 'node:stream/consumers';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import * as v from 'valibot';
import type { BackupStoreClient } from '../adapters/backup-store/backup-store.ts';
import { StoreError } from '../adapters/backup-store/store-error.ts';
import { streamOf } from '../runtime/byte-stream.ts';
import type { HistoryIndex, RevisionHistory } from './backup-revision-history.ts';
import { isUsable } from './backup-revision-history.ts';
import { manifestSchema } from './manifest.ts';
import { locateManifest, manifestNameOf } from './read-backup-manifest.ts';
import type { Segment, SegmentDirectory } from './segment-names.ts';
import { countOf, segmentDirectoryOf } from './segment-names.ts';
import { justBefore, RUN_SEGMENTS_MAX } from './segment-runs.ts';

const INDEX_FORMAT = 1;
/** A writer drops the fields of a manifest that its layout does not have. */
const LAYOUT = 4;

/** Indexes are numbered downward, so that a listing starts with the newest. The directory sorts before the segments. */
const NAME = /\/catalog\/(?<number>[0-9]{10})\.json\.zst$/;
const FIRST_NUMBER = 9_999_999_999;

/** A reader can still be about to open the index before the newest. */
const INDEXES_KEPT = 2;
const INDEX_BYTES_MAX = 64 * 1024 ** 2;
/** A year of hourly backups. Older manifests are read from their own objects. */
const MANIFESTS_MAX = 10_000;
/** An index is rewritten once it would save this many requests for manifests. */
const NEW_MANIFESTS_MIN = 32;

const integer = v.pipe(v.number(), v.safeInteger());

/** Names are relative to the directory of the history. */
const indexSchema = v.object({
  format: v.literal(INDEX_FORMAT),
  layout: v.optional(integer, 3),
  after: v.object({ changes: v.string(), segments: v.string() }),
  /** Name, first revision, last revision, time, number of objects, whether late, and key ID. */
  runs: v.array(
    v.tuple([v.string(), integer, integer, integer, integer, v.boolean(), v.nullable(v.string())]),
  ),
  manifests: v.array(manifestSchema),
});

export function isIndexName(name: string): boolean {
  return NAME.test(name);
}

/** Returns the newest readable index among `names`, which are sorted. @throws StoreError if a retry can help */
export async function readIndex(
  store: BackupStoreClient,
  directory: string,
  names: readonly string[],
  signal: AbortSignal,
): Promise<HistoryIndex | undefined> {
  for (const name of names.slice(0, INDEXES_KEPT)) {
    try {
      const packed = await buffer(await store.read(name, signal));
      const json = zstdDecompressSync(packed, { maxOutputLength: INDEX_BYTES_MAX }).toString();
      const { layout, after, runs, manifests } = v.parse(indexSchema, JSON.parse(json));

      return {
        after: eachDirectory((kind) => `${directory}${after[kind]}`),
        runs: runs.map(([file, first, last, lastSeenAtMs, count, isLate, keyId]) => ({
          name: `${directory}${file}`,
          first: BigInt(first),
          last: BigInt(last),
          lastSeenAtMs,
          isLate,
          keyId,
          ...(count > 1 ? { count } : {}),
        })),
        manifests: (layout < LAYOUT ? [] : manifests).map((manifest) =>
          locateManifest(manifest, `${directory}snapshots/`),
        ),
      };
    } catch (error) {
      if (signal.aborted || (error instanceof StoreError && error.isTransient)) {
        throw error;
      }
    }
  }
  return undefined;
}

type IndexOptions = {
  /** The changes up to this revision are about to be deleted. */
  readonly floor: bigint;
  /** The number of newest segments to leave out, because a second archive can still add segments between them. */
  readonly margin: number;
};

/** Returns the index that `history` should have, or undefined if its current index is good enough. Pure. */
export function nextIndexOf(
  history: RevisionHistory,
  { floor, margin }: IndexOptions,
): HistoryIndex | undefined {
  const { after, runs = [], manifests = [] } = history.index ?? {};
  const known = new Set(runs);
  const open = history.segments.filter((each) => !known.has(each));
  let left = countOf(open);
  const end = open.findIndex(({ count = 1 }) => {
    left -= count;
    return left < Math.max(1, margin);
  });
  const settled = open.slice(0, Math.max(0, end));

  const indexed = new Set(manifests.map(manifestNameOf));
  const current = history.snapshots
    .filter(isUsable)
    .slice(-MANIFESTS_MAX)
    .map(({ manifest }) => manifest);
  const isDue =
    countOf(settled) >= Math.min(RUN_SEGMENTS_MAX, Math.max(1, margin)) ||
    runs.some(({ first }) => first <= floor) ||
    current.filter((each) => !indexed.has(manifestNameOf(each))).length >= NEW_MANIFESTS_MIN;

  const cursorOf = (kind: SegmentDirectory): string => {
    const namesIn = (segments: readonly Segment[]): readonly string[] =>
      segments
        .filter((each) => segmentDirectoryOf(each) === kind)
        .map(({ name }) => name)
        .toSorted();
    const [next] = namesIn(open.slice(settled.length));
    // The last segment of a directory is never folded, so its name is known.
    const last = namesIn(settled).at(-1) ?? after?.[kind] ?? `${history.folder}${history.id}/${kind}/`;
    return next === undefined ? last : justBefore(next);
  };

  return isDue
    ? {
        after: eachDirectory(cursorOf),
        runs: [...runs, ...settled]
          .filter(({ last }) => last > floor)
          .map((run) => (run.first > floor ? run : { ...run, first: floor + 1n })),
        manifests: current,
      }
    : undefined;
}

function eachDirectory(nameOf: (kind: SegmentDirectory) => string): HistoryIndex['after'] {
  return { changes: nameOf('changes'), segments: nameOf('segments') };
}

/** Stores `index` as the successor of the indexes of `history`, and returns the names of those that are obsolete. */
export async function writeIndex(
  store: BackupStoreClient,
  { folder, id, indexNames }: RevisionHistory,
  { after, runs, manifests }: HistoryIndex,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const directory = `${folder}${id}/`;
  const content: v.InferInput<typeof indexSchema> = {
    format: INDEX_FORMAT,
    layout: LAYOUT,
    after: eachDirectory((kind) => after[kind].slice(directory.length)),
    runs: runs.map(({ name, first, last, lastSeenAtMs, count = 1, isLate, keyId }) => [
      name.slice(directory.length),
      Number(first),
      Number(last),
      lastSeenAtMs,
      count,
      isLate,
      keyId,
    ]),
    manifests: [...manifests],
  };
  const packed = zstdCompressSync(JSON.stringify(content), {
    params: { [constants.ZSTD_c_checksumFlag]: 1 },
  });
  const number = Number(NAME.exec(indexNames[0] ?? '')?.groups?.['number'] ?? FIRST_NUMBER + 1) - 1;
  await store.write(`${directory}catalog/${number}.json.zst`, streamOf([packed]), signal);
  return indexNames.slice(INDEXES_KEPT - 1);
}
