/** Names of change segments. A listing of these names shows every gap, outage and key without reading an object. */

/** The changes of consecutive revisions, as one stored object or as a run of such objects. */
export type Segment = {
  /** In a run, the name of the first object. */
  readonly name: string;
  /** Set for a run: the number of its objects, which `expandRun` lists. */
  readonly count?: number;
  readonly first: bigint;
  readonly last: bigint;
  /** When the archive received the last change, in milliseconds since the Unix epoch. */
  readonly lastSeenAtMs: number;
  /** Whether the archive received these changes after an outage. If so, the time of each change is unknown. */
  readonly isLate: boolean;
  /** Null if the segment is not encrypted. */
  readonly keyId: string | null;
};

/** The placeholder key ID for an encrypted segment of layout 1, whose name has no key ID. */
export const UNKNOWN_KEY = 'unknown';

/** Wide enough for every revision, so that names sort by revision. */
const REVISION_DIGITS = 19;

/** Layouts 1 and 2 keep all segments directly in `changes/`. */
const NAME =
  /\/(?:changes|segments\/[0-9]{12}\/[0-9]{3})\/(?<first>[0-9]{19})-(?<last>[0-9]{19})-(?<time>[0-9]{8}T[0-9]{6}\.[0-9]{3}Z)(?<late>-late)?(?:-key(?<key>[0-9a-f]{16}))?\.changes\.zst(?<enc>\.enc)?$/;

/** The directories of segments in layouts 1 and 2, and in layout 3. After a rollback of quorate, both can grow. */
export const SEGMENT_DIRECTORIES = ['changes', 'segments'] as const;

export type SegmentDirectory = (typeof SEGMENT_DIRECTORIES)[number];

export function segmentDirectoryOf({ name }: Pick<Segment, 'name'>): SegmentDirectory {
  return /\/changes\/[^/]+$/.test(name) ? 'changes' : 'segments';
}

/**
 * Returns the start of the name of a segment whose first revision is `first`. No directory gets more than 10,000
 * segments of one archive, because stores on a file system read a whole directory to list any part of it.
 */
export function segmentPrefixOf(
  directory: string,
  first: bigint,
  kind: SegmentDirectory = 'segments',
): string {
  const digits = first.toString().padStart(REVISION_DIGITS, '0');
  return kind === 'changes'
    ? `${directory}changes/${digits}`
    : `${directory}segments/${digits.slice(0, 12)}/${digits.slice(12, 15)}/${digits}`;
}

/** Returns `HISTORY-DIRECTORY/segments/…/FIRST-LAST-TIME[-late][-keyID]` with its extensions. */
export function segmentNameOf(directory: string, segment: Omit<Segment, 'name'>): string {
  const { first, last, lastSeenAtMs, isLate, keyId } = segment;
  const to = last.toString().padStart(REVISION_DIGITS, '0');
  const time = new Date(lastSeenAtMs).toISOString().replaceAll(/[-:]/g, '');
  const extension = keyId === null ? '.changes.zst' : `-key${keyId}.changes.zst.enc`;
  return `${segmentPrefixOf(directory, first)}-${to}-${time}${isLate ? '-late' : ''}${extension}`;
}

/** Returns undefined if `name` is not the name of a segment. */
export function readSegmentName(name: string): Segment | undefined {
  const { first, last, time, late, key = UNKNOWN_KEY, enc } = NAME.exec(name)?.groups ?? {};
  if (first === undefined || last === undefined || time === undefined) {
    return undefined;
  }
  return {
    name,
    first: BigInt(first),
    last: BigInt(last),
    lastSeenAtMs: Date.parse(time.replace(/^(....)(..)(..)T(..)(..)(.*)$/, '$1-$2-$3T$4:$5:$6')),
    isLate: late !== undefined,
    keyId: enc === undefined ? null : key,
  };
}

/** Returns the number of stored objects. */
export function countOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, { count = 1 }) => sum + count, 0);
}
