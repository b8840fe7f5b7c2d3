/**
 * The manifest is a small JSON file that is stored next to each snapshot. It has everything that a restore needs, so a
 * restore does not depend on any Kubernetes object. The manifest is written last, and a snapshot without a manifest is
 * not a backup. The last field, `sha256`, is the hash of all other fields as compact JSON. No other check would detect
 * a changed cluster name or revision.
 */

import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { valueAt } from '../api/validation/value-at-field-path.ts';
import { etcdIdSchema } from '../model/etcd-id-schema.ts';
import { parseEtcdVersion } from '../model/etcd-version.ts';
import { replacesSchema } from '../model/restore-progress-record.ts';
import { parseJson } from '../runtime/parse-json.ts';

/** The format that this release writes, and the newest format that it can read. */
export const BACKUP_FORMAT = 1;

/**
 * A `Safety` backup holds the data that a restore was about to replace. An `Interim` snapshot only shortens the replay
 * of the changes that an archive has stored.
 */
const PURPOSES = ['OnDemand', 'Safety', 'Interim'] as const;

export type BackupPurpose = (typeof PURPOSES)[number];

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** Allows negative values, because etcd reports -1 if nothing was compacted. */
const integer = v.pipe(v.number(), v.safeInteger());
const sha256 = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, 'not a hexadecimal SHA-256 hash'));
const sizeAndHash = { bytes: count, sha256 };

export const manifestSchema = v.object({
  format: v.literal(BACKUP_FORMAT),
  /**
   * In RFC 3339 format, according to the clock of the process that took the backup. The snapshot has no later change.
   * Manifests of layouts 1 and 2 round the time down to a second.
   */
  takenAt: v.pipe(v.string(), v.isoTimestamp()),
  cluster: v.object({
    name: v.string(),
    /** Null for a local cluster. */
    namespace: v.nullable(v.string()),
    uid: v.nullable(v.string()),
    id: etcdIdSchema,
    generation: v.pipe(count, v.minValue(1)),
    /** Counts the rollbacks of this cluster ID, starting at 1. Absent means 1. */
    timeline: v.exactOptional(v.pipe(count, v.minValue(1))),
    /** The history that the data of this cluster ID was restored from. */
    parent: v.exactOptional(v.string()),
    /** Empty for a new cluster and for a copy. Absent if the lineage is unknown, as in layouts 1 to 3. */
    replaces: v.exactOptional(replacesSchema),
    /** The values of `restore.name` that a release of the etcd chart has used. */
    usedRestores: v.exactOptional(v.array(v.string())),
    /** When the EtcdCluster was created. */
    createdAt: v.exactOptional(v.pipe(v.string(), v.isoTimestamp())),
    /** The time of the first snapshot of this history, which retention may have deleted. */
    since: v.exactOptional(v.pipe(v.string(), v.isoTimestamp())),
  }),
  /** The name of the scheduled EtcdBackup that took this backup, or null for an on-demand backup. */
  schedule: v.nullable(v.string()),
  /** Set if the schedule also archives changes. */
  continuous: v.exactOptional(v.literal(true)),
  /** Set for a snapshot with which an archive started. It is not a run of its schedule. */
  isBase: v.exactOptional(v.literal(true)),
  /** The takeover mark that was in effect, which can expire in a replica before this manifest does. */
  takeover: v.exactOptional(v.object({ time: v.pipe(v.string(), v.isoTimestamp()), revision: count })),
  /** Why a backup without a schedule was taken. Manifests of layouts 1 and 2 do not record it. */
  purpose: v.exactOptional(v.picklist(PURPOSES)),
  /** The EtcdBackup that took a backup without a schedule. */
  takenBy: v.exactOptional(v.object({ name: v.string(), uid: v.exactOptional(v.string()) })),
  etcd: v.object({
    version: v.pipe(
      v.string(),
      v.check((text) => parseEtcdVersion(text) !== undefined, 'not an etcd version'),
    ),
    memberId: etcdIdSchema,
    /** The last revision in the snapshot. In layouts 1 and 2, the snapshot can contain a few more. */
    revision: v.pipe(count, v.minValue(1)),
    /**
     * etcd's hash of all keys at a revision that the snapshot contains. The hash is comparable only at the same
     * `compactRevision`. Null if etcd did not return a hash.
     */
    hash: v.nullable(
      v.object({
        value: count,
        revision: count,
        compactRevision: integer,
        /** A second member that was asked for the same hash. */
        witness: v.exactOptional(v.object({ memberId: etcdIdSchema, agrees: v.boolean() })),
      }),
    ),
  }),
  /** The snapshot as etcd sent it, including the trailing 32-byte hash. */
  snapshot: v.object(sizeAndHash),
  /** The stored object, after compression and encryption. */
  stored: v.object({ ...sizeAndHash, name: v.string() }),
  compression: v.picklist(['none', 'zstd']),
  /** Tink's streaming encryption with segments of 64 KiB; see `encryption.ts`. The ID does not reveal the key. */
  encryption: v.nullable(v.object({ algorithm: v.literal('AES256-GCM-HKDF-64KB'), keyId: v.string() })),
});

export type BackupManifest = Readonly<v.InferOutput<typeof manifestSchema>>;

/** The spec and the Secrets of a snapshot's time. They can be large, so the catalog and the indexes leave them out. */
export const documentsSchema = v.object({
  /** When they were read from Kubernetes. */
  time: v.pipe(v.string(), v.isoTimestamp()),
  /** The numbers of the newest documents of each series at that time. */
  numbers: v.exactOptional(v.object({ spec: count, secrets: v.exactOptional(count) })),
  /** The bytes of each document; see `cluster-documents.ts`. */
  spec: v.pipe(v.string(), v.base64()),
  secrets: v.exactOptional(v.pipe(v.string(), v.base64())),
});

export type SnapshotDocuments = v.InferOutput<typeof documentsSchema>;

/** A file with at least this many of the fields above is a manifest, even if it is damaged or of a newer format. */
const OWN_FIELDS_MIN = 5;

const numberedSchema = v.object({ format: v.number() });
const hashedSchema = v.looseObject({ sha256 });

/** `invalid` is a clause that explains why the manifest cannot be used. */
type UnusableManifest = {
  readonly invalid: string;
  readonly why: 'no-manifest' | 'damaged' | 'newer-format';
};

/** Parses a manifest, or returns the reason why it cannot be used. */
export function parseManifest(text: string): BackupManifest | UnusableManifest {
  const json = parseJson(text);
  if (json === undefined) {
    return { why: 'no-manifest', invalid: 'it is not valid JSON' };
  }
  // Other tools also put JSON files with a checksum or a format next to their snapshots.
  if (
    Object.keys(manifestSchema.entries).filter((key) => valueAt(json, key) !== undefined).length <
    OWN_FIELDS_MIN
  ) {
    return { why: 'no-manifest', invalid: 'it lacks the fields of a manifest' };
  }
  const hashed = v.safeParse(hashedSchema, json);
  if (hashed.success && hashed.output.sha256 !== hashOf(hashed.output)) {
    return { why: 'damaged', invalid: 'its content does not match its SHA-256 checksum' };
  }
  const numbered = v.safeParse(numberedSchema, json);
  if (numbered.success && numbered.output.format > BACKUP_FORMAT) {
    return {
      why: 'newer-format',
      invalid: `it has format ${numbered.output.format}, but this release supports formats up to ${BACKUP_FORMAT}; use a newer release of quorate`,
    };
  }
  if (!hashed.success) {
    return { why: 'no-manifest', invalid: issueText(hashed.issues[0]) };
  }
  const parsed = v.safeParse(manifestSchema, json);
  return parsed.success ? parsed.output : { why: 'no-manifest', invalid: issueText(parsed.issues[0]) };
}

/** Serializes a manifest, and adds the checksum that `parseManifest` verifies. */
export function formatManifest(
  manifest: BackupManifest & { readonly documents?: SnapshotDocuments },
): string {
  return `${JSON.stringify({ ...manifest, sha256: hashOf(manifest) }, null, 2)}\n`;
}

function hashOf(manifest: object): string {
  return createHash('sha256')
    .update(JSON.stringify({ ...manifest, sha256: undefined }))
    .digest('hex');
}

function issueText(issue: v.BaseIssue<unknown>): string {
  return `${v.getDotPath(issue) ?? 'it'}: ${issue.message}`;
}

/** Returns the latest time at which the snapshot can have been taken. */
export function takenAtMsOf({ takenAt }: Pick<BackupManifest, 'takenAt'>): number {
  return Date.parse(takenAt) + (takenAt.includes('.') ? 0 : 999);
}
