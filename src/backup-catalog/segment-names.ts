/** Names of change segments. A listing of these names shows every gap, outage and key without reading an object. */

/** The changes of consecutive revisions, as one stored object. */
export type Segment = {
  readonly name: string;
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

const NAME =
  /\/changes\/(?<first>[0-9]{19})-(?<last>[0-9]{19})-(?<time>[0-9]{8}T[0-9]{6}\.[0-9]{3}Z)(?<late>-late)?(?:-key(?<key>[0-9a-f]{16}))?\.changes\.zst(?<enc>\.enc)?$/;

/** Returns `HISTORY-DIRECTORY/changes/FIRST-LAST-TIME[-late][-keyID]` with its extensions. */
export function segmentNameOf(directory: string, segment: Omit<Segment, 'name'>): string {
  const { first, last, lastSeenAtMs, isLate, keyId } = segment;
  const [from, to] = [first, last].map((revision) => revision.toString().padStart(REVISION_DIGITS, '0'));
  const time = new Date(lastSeenAtMs).toISOString().replaceAll(/[-:]/g, '');
  const extension = keyId === null ? '.changes.zst' : `-key${keyId}.changes.zst.enc`;
  return `${directory}changes/${from}-${to}-${time}${isLate ? '-late' : ''}${extension}`;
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
