/**
 * The manifest: a small JSON beside each stored snapshot. It says all that a restore has to know, so that one needs no
 * object of Kubernetes; it is written last, so that a snapshot without one is no backup. Its last field, `sha256`, is that of
 * the JSON of all others, without blanks: nothing else would tell that the name of a cluster or a revision has changed.
 */
import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { etcdIdSchema } from '../model/etcd-id-schema.ts';
import { parseEtcdVersion } from '../model/etcd-version.ts';
import type { EtcdId } from '../model/member.ts';
import type { StreamFacts } from '../runtime/byte-stream.ts';

/** What this release writes, and the newest that it reads. */
export const BACKUP_FORMAT = 1;

export type BackupManifest = {
  readonly format: typeof BACKUP_FORMAT;
  /** RFC 3339, by the clock of whoever took it. */
  readonly takenAt: string;
  readonly cluster: {
    readonly name: string;
    /** Null on a laptop. */
    readonly namespace: string | null;
    readonly uid: string | null;
    readonly id: EtcdId;
    readonly generation: number;
    /** Counts the rollbacks of this cluster ID, starting at 1. Absent means 1. */
    readonly timeline?: number;
    /** The history that the data of this cluster ID was restored from. */
    readonly parent?: string;
  };
  /** Name of the EtcdBackup whose schedule it is of; null for one that was asked for. */
  readonly schedule: string | null;
  /** Set if the schedule also archives changes. */
  readonly continuous?: true;
  readonly etcd: {
    readonly version: string;
    readonly memberId: EtcdId;
    /** The snapshot holds at least all changes up to it. */
    readonly revision: number;
    /**
     * etcd's own hash of all keys at a revision that the snapshot holds, as long as it was compacted no further than
     * this; null where nobody could say.
     */
    readonly hash: {
      readonly value: number;
      readonly revision: number;
      readonly compactRevision: number;
    } | null;
  };
  /** As etcd gave it, its hash of 32 bytes at the end included. */
  readonly snapshot: StreamFacts;
  /** As it is stored. */
  readonly stored: StreamFacts & { readonly name: string };
  readonly compression: 'none' | 'zstd';
  readonly encryption: BackupCipher | null;
};

export type BackupCipher = {
  /** Tink's streaming encryption with segments of 64 KiB; see `encryption.ts`. */
  readonly algorithm: 'AES256-GCM-HKDF-64KB';
  /** Tells keys apart, and nothing about them. */
  readonly keyId: string;
};

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** etcd says -1 where nothing was compacted. */
const integer = v.pipe(v.number(), v.safeInteger());
const sha256 = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, 'not a SHA-256 in hexadecimal'));
const facts = { bytes: count, sha256 };

const manifestSchema = v.object({
  format: v.literal(BACKUP_FORMAT),
  takenAt: v.pipe(v.string(), v.isoTimestamp()),
  cluster: v.object({
    name: v.string(),
    namespace: v.nullable(v.string()),
    uid: v.nullable(v.string()),
    id: etcdIdSchema,
    generation: v.pipe(count, v.minValue(1)),
    timeline: v.exactOptional(v.pipe(count, v.minValue(1))),
    parent: v.exactOptional(v.string()),
  }),
  schedule: v.nullable(v.string()),
  continuous: v.exactOptional(v.literal(true)),
  etcd: v.object({
    version: v.pipe(
      v.string(),
      v.check((text) => parseEtcdVersion(text) !== undefined, 'not a version of etcd'),
    ),
    memberId: etcdIdSchema,
    revision: v.pipe(count, v.minValue(1)),
    hash: v.nullable(v.object({ value: count, revision: count, compactRevision: integer })),
  }),
  snapshot: v.object(facts),
  stored: v.object({ ...facts, name: v.string() }),
  compression: v.picklist(['none', 'zstd']),
  encryption: v.nullable(v.object({ algorithm: v.literal('AES256-GCM-HKDF-64KB'), keyId: v.string() })),
});

const numberedSchema = v.object({ format: v.number() });
const hashedSchema = v.looseObject({ sha256 });

/** `invalid`: one clause that says why it cannot be used. */
type UnusableManifest = {
  readonly invalid: string;
  readonly why: 'no-manifest' | 'damaged' | 'newer-format';
};

/** The manifest written in `text`, or why it cannot be used. */
export function parseManifest(text: string): BackupManifest | UnusableManifest {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return { why: 'no-manifest', invalid: 'it is not JSON' };
  }
  const hashed = v.safeParse(hashedSchema, json);
  if (hashed.success && hashed.output.sha256 !== hashOf(hashed.output)) {
    return { why: 'damaged', invalid: 'it does not have its own SHA-256 any more' };
  }
  const numbered = v.safeParse(numberedSchema, json);
  if (numbered.success && numbered.output.format > BACKUP_FORMAT) {
    return {
      why: 'newer-format',
      invalid: `it has format ${numbered.output.format}, and this release reads up to ${BACKUP_FORMAT}: take a newer release of quorate`,
    };
  }
  if (!hashed.success) {
    return { why: 'no-manifest', invalid: issueText(hashed.issues[0]) };
  }
  const parsed = v.safeParse(manifestSchema, json);
  return parsed.success ? parsed.output : { why: 'no-manifest', invalid: issueText(parsed.issues[0]) };
}

/** The text that `parseManifest` reads. */
export function formatManifest(manifest: BackupManifest): string {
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
