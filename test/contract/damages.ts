/** What can become of a stored backup, and how a restore is to refuse it. */
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Prng } from '../simulation/prng.ts';

/** The files of one cluster in a store; those of another one lie beside it. */
export type StoredFiles = {
  readonly manifest: string;
  readonly snapshot: string;
  /** By revision. */
  readonly segments: readonly string[];
};

export type Damage = {
  readonly what: string;
  /** How often it is drawn, each time for another form and at another place. */
  readonly times: number;
  readonly codes: readonly string[];
  /** What whoever reads the refusal is told to do. */
  readonly remedy: RegExp;
  /** Whether the restore wants the changes behind the snapshot, too. */
  readonly isAtRevision?: boolean;
  readonly apply: (files: StoredFiles, random: Prng, other: StoredFiles) => void;
};

const ANOTHER = /restore another backup$/;
const EARLIER = /restore to revision \d+ or before$/;
const IN_SNAPSHOT = { codes: ['BACKUP_DAMAGED'], remedy: ANOTHER };
const IN_MANIFEST = { codes: ['BACKUP_DAMAGED', 'BACKUP_MISSING'], remedy: ANOTHER };
const IN_SEGMENT = {
  // Where it is encrypted, another key would look the same.
  codes: ['CHANGES_UNREADABLE', 'BACKUP_UNDECIPHERABLE'],
  remedy: EARLIER,
  isAtRevision: true,
};
/** Of a frame of zstd: some of their bits mean nothing, and what comes out is the same. */
const HEADER_BYTES = 6;

export const DAMAGES: readonly Damage[] = [
  {
    what: 'a snapshot that was cut off',
    times: 16,
    ...IN_SNAPSHOT,
    apply: ({ snapshot }, random) => truncate(snapshot, random),
  },
  {
    what: 'a snapshot with another bit',
    times: 20,
    ...IN_SNAPSHOT,
    apply: ({ snapshot }, random) => flip(snapshot, random),
  },
  {
    what: 'a snapshot with something behind it',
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
    what: 'a snapshot that is gone',
    times: 2,
    codes: ['STORE_OBJECT_MISSING'],
    remedy: /restore another backup/,
    apply: ({ snapshot }) => rmSync(snapshot),
  },
  {
    what: 'a manifest that was cut off',
    times: 6,
    ...IN_MANIFEST,
    apply: ({ manifest }, random) => truncate(manifest, random),
  },
  {
    what: 'a manifest with another bit',
    times: 16,
    ...IN_MANIFEST,
    apply: ({ manifest }, random) => flip(manifest, random),
  },
  {
    what: 'a manifest with another value',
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
    remedy: /is the manifest of another backup: restore team\/demo\/\S+$/,
    apply: ({ manifest }, _random, other) => writeFileSync(manifest, readFileSync(other.manifest)),
  },
  {
    what: 'a segment that was cut off',
    times: 7,
    ...IN_SEGMENT,
    apply: ({ segments }, random) => truncate(random.pick(segments), random),
  },
  {
    what: 'a segment with another bit',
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
    what: 'two segments that were swapped',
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
    what: 'a segment that is gone',
    times: 2,
    codes: ['POINT_MISSING'],
    remedy: /; restore revision \d+/,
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

/** At least what ends the text goes, and not only the end of the line behind it. */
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
