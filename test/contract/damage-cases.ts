/** The ways in which a stored backup can be damaged, and the error that a restore must report for each. */
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Prng } from '../simulation/prng.ts';

/** The files of one cluster in a store. */
export type StoredFiles = {
  readonly manifest: string;
  readonly snapshot: string;
  /** Sorted by revision. */
  readonly segments: readonly string[];
};

export type Damage = {
  readonly what: string;
  /** How often the damage is applied, each time to a different form and position. */
  readonly times: number;
  readonly codes: readonly string[];
  /** The remedy that the error message must contain. */
  readonly remedy: RegExp;
  /** Whether the restore also replays the changes after the snapshot. */
  readonly isAtRevision?: boolean;
  readonly apply: (files: StoredFiles, random: Prng, other: StoredFiles) => void;
};

const ANOTHER_BACKUP = /\banother backup$/;
const EARLIER_REVISION = /\brevision \d+ or earlier\b/;
const IN_SNAPSHOT = { codes: ['BACKUP_DAMAGED'], remedy: ANOTHER_BACKUP };
const IN_MANIFEST = { codes: ['BACKUP_DAMAGED', 'BACKUP_MISSING'], remedy: ANOTHER_BACKUP };
const IN_SEGMENT = {
  // In an encrypted segment, damage cannot be distinguished from a wrong key.
  codes: ['CHANGES_UNREADABLE', 'BACKUP_UNDECIPHERABLE'],
  remedy: EARLIER_REVISION,
  isAtRevision: true,
};
/** The size of a zstd frame header. Some of its bits are unused, so flipping them does not change the output. */
const HEADER_BYTES = 6;

export const DAMAGES: readonly Damage[] = [
  {
    what: 'a truncated snapshot',
    times: 16,
    ...IN_SNAPSHOT,
    apply: ({ snapshot }, random) => truncate(snapshot, random),
  },
  {
    what: 'a snapshot with a flipped bit',
    times: 20,
    ...IN_SNAPSHOT,
    apply: ({ snapshot }, random) => flip(snapshot, random),
  },
  {
    what: 'a snapshot with trailing data',
    times: 8,
    ...IN_SNAPSHOT,
    apply: ({ snapshot }, _random, { segments }) =>
      writeFileSync(snapshot, Buffer.concat([readFileSync(snapshot), readFileSync(segments[0] ?? '')])),
  },
  {
    what: 'an empty snapshot',
    times: 4,
    ...IN_SNAPSHOT,
    apply: ({ snapshot }) => writeFileSync(snapshot, ''),
  },
  {
    what: 'the snapshot of another cluster',
    times: 4,
    ...IN_SNAPSHOT,
    apply: ({ snapshot }, _random, other) => writeFileSync(snapshot, readFileSync(other.snapshot)),
  },
  {
    what: 'a missing snapshot',
    times: 2,
    codes: ['STORE_OBJECT_MISSING'],
    remedy: /\banother backup\b/,
    apply: ({ snapshot }) => rmSync(snapshot),
  },
  {
    what: 'a truncated manifest',
    times: 6,
    ...IN_MANIFEST,
    apply: ({ manifest }, random) => truncate(manifest, random),
  },
  {
    what: 'a manifest with a flipped bit',
    times: 16,
    ...IN_MANIFEST,
    apply: ({ manifest }, random) => flip(manifest, random),
  },
  {
    what: 'a manifest with a changed value',
    times: 8,
    ...IN_MANIFEST,
    apply: ({ manifest }, random) => {
      const text = readFileSync(manifest, 'utf8');
      const digits = [...text.matchAll(/: "?\d*(\d)/g)];
      const { index, 0: found } = random.pick(digits);
      const at = index + found.length - 1;
      writeFileSync(manifest, `${text.slice(0, at)}${(Number(text[at]) + 1) % 10}${text.slice(at + 1)}`);
    },
  },
  {
    what: 'the manifest of another cluster',
    times: 2,
    codes: ['BACKUP_DAMAGED'],
    remedy: /\brestore team\/demo\/\S+/,
    apply: ({ manifest }, _random, other) => writeFileSync(manifest, readFileSync(other.manifest)),
  },
  {
    what: 'a truncated segment',
    times: 7,
    ...IN_SEGMENT,
    apply: ({ segments }, random) => truncate(random.pick(segments), random),
  },
  {
    what: 'a segment with a flipped bit',
    times: 8,
    ...IN_SEGMENT,
    apply: ({ segments }, random) => flip(random.pick(segments), random, HEADER_BYTES),
  },
  {
    what: 'an empty segment',
    times: 2,
    ...IN_SEGMENT,
    apply: ({ segments }, random) => writeFileSync(random.pick(segments), ''),
  },
  {
    what: 'two swapped segments',
    times: 3,
    ...IN_SEGMENT,
    apply: ({ segments: [first = '', second = ''] }) => {
      renameSync(first, `${first}.aside`);
      renameSync(second, first);
      renameSync(`${first}.aside`, second);
    },
  },
  {
    what: 'the segment of another cluster',
    times: 3,
    ...IN_SEGMENT,
    apply: ({ segments }, random, other) =>
      writeFileSync(random.pick(segments), readFileSync(random.pick(other.segments))),
  },
  {
    what: 'a missing segment',
    times: 2,
    codes: ['POINT_MISSING'],
    remedy: /\brestore revision \d+/,
    isAtRevision: true,
    apply: ({ segments }, random) => rmSync(random.pick(segments)),
  },
];

export function filesIn(folder: string): StoredFiles {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).toSorted();
  const paths = (ending: RegExp): readonly string[] =>
    names.filter((name) => ending.test(name)).map((name) => join(folder, name));
  const [manifest = ''] = paths(/\.json$/);
  const [snapshot = ''] = paths(/\.db(\.zst)?(\.enc)?$/);
  return { manifest, snapshot, segments: paths(/\.changes\.zst(\.enc)?$/) };
}

/** Removes at least two bytes, so that more than the final newline is lost. */
function truncate(path: string, random: Prng): void {
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.subarray(0, random.below(bytes.length - 1)));
}

function flip(path: string, random: Prng, from = 0): void {
  const bytes = readFileSync(path);
  const at = random.between(from, bytes.length - 1);
  bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << random.below(8)), at);
  writeFileSync(path, bytes);
}
