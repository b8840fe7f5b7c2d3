/**
 * The entry in the formation ConfigMap that says where to get the data of a restored cluster. The seed downloads that
 * data instead of starting empty. The entry is needed only until the cluster is formed.
 */
import * as v from 'valibot';
import { etcdIdSchema } from './etcd-id-schema.ts';
import type { EtcdId } from './member.ts';
import { parseConfigMapEntry } from './stored-format-versioning.ts';

export type RestoredDataLocation = {
  /** The generation that the data is for. An entry with another generation is stale. */
  readonly generation: number;
  /** The URL that serves the prepared files, such as `http://10.1.2.3:2384`. */
  readonly url: string;
  /** SHA-256 of the list of those files, in hexadecimal. */
  readonly listSha256: string;
  /** The total size of the files. Absent if the writer did not know it. */
  readonly bytes?: number;
  /** The ordinal that must be the seed, because other members may be lost. If absent, the usual order applies. */
  readonly seed?: number;
  /** The UID of the EtcdRestore, which may serve the data again from another URL. Absent if there is no EtcdRestore. */
  readonly by?: string;
  /** The cluster's previous data, for a rollback. Absent for a new cluster. */
  readonly replaces?: ReplacedData;
};

type ReplacedData = {
  readonly clusterId: EtcdId;
  readonly generation: number;
  /** When the data was replaced, in RFC 3339 format. */
  readonly at: string;
};

/** The key of this entry in the ConfigMap. */
export const RESTORE_KEY = 'restore';

const sourceSchema = v.object({
  generation: v.pipe(v.number(), v.integer(), v.minValue(1)),
  url: v.pipe(v.string(), v.url()),
  listSha256: v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/)),
  bytes: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(0))),
  seed: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(0))),
  by: v.exactOptional(v.string()),
  replaces: v.exactOptional(
    v.object({
      clusterId: etcdIdSchema,
      generation: v.pipe(v.number(), v.integer(), v.minValue(1)),
      at: v.pipe(v.string(), v.isoTimestamp()),
    }),
  ),
});

/** Returns the entry in `text`, or a clause that says what is wrong with it. */
export function parseRestoredDataLocation(text: string): RestoredDataLocation | { readonly invalid: string } {
  return parseConfigMapEntry(sourceSchema, text);
}

export function formatRestoredDataLocation(source: RestoredDataLocation): string {
  return JSON.stringify(source);
}

/** A served file, with its path relative to the data directory. */
export type RestoredFile = {
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
  /** Set if only zeros follow this first part, as in a preallocated WAL segment. Older receivers ignore it. */
  readonly head?: { readonly bytes: number; readonly sha256: string };
};

const listSchema = v.array(
  v.object({
    // Only the paths that etcdutl creates are allowed, so that no path can escape the directory.
    path: v.pipe(v.string(), v.regex(/^member\/(snap|wal)\/[0-9a-zA-Z._-]+$/)),
    bytes: v.pipe(v.number(), v.integer(), v.minValue(0)),
    sha256: v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/)),
    head: v.exactOptional(
      v.object({ bytes: v.pipe(v.number(), v.safeInteger(), v.minValue(0)), sha256: v.string() }),
    ),
  }),
);

/**
 * Parses the list of served files.
 * @throws Error if the list is invalid
 */
export function parseRestoredFiles(text: string): readonly RestoredFile[] {
  return v.parse(v.pipe(v.string(), v.parseJson(), listSchema), text);
}
