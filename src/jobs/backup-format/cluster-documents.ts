/**
 * Stores the spec and the Secrets of an EtcdCluster with its backups. Each manifest has the documents of its own time.
 * The changes between snapshots are a series of documents, which writers with different keys share. The number of such
 * a document is its time in seconds, or a small count if an earlier release stored it.
 */

import { buffer } from 'node:stream/consumers';
import * as v from 'valibot';
import { BackupDamagedError, BackupTooNewError, ignoring } from '../../backup-catalog/catalog-errors.ts';
import type { BackupManifest, SnapshotDocuments } from '../../backup-catalog/manifest.ts';
import { readSnapshotDocuments } from '../../backup-catalog/read-backup-manifest.ts';
import { observeStream, streamOf } from '../../runtime/byte-stream.ts';
import { errorCode } from '../../runtime/error-text.ts';
import type { KeyedStore } from './encryption.ts';
import {
  type BackupKey,
  DecryptionError,
  decryptStream,
  encryptStream,
  keyIdsOf,
  keysOf,
} from './encryption.ts';

const FORMAT = 1;
const NAME = /^(\d{10})(?:\.json|-([0-9a-f]{16})\.json\.enc)$/;
/** A replicated bucket can apply a deletion before it has received the next document. */
const DOCUMENTS_KEPT = 3;
/** The spec and the Secrets must both fit into the status of an EtcdRestore. */
const BYTES_MAX = 384 * 1024;
const ENCRYPTION_BYTES_MAX = 1024;

const SCHEMAS = {
  spec: v.record(v.string(), v.unknown()),
  /** The Secrets, by the ID from `clientSecretsOf`. */
  secrets: v.record(
    v.string(),
    v.object({
      data: v.record(v.string(), v.pipe(v.string(), v.base64())),
      annotations: v.exactOptional(v.record(v.string(), v.string())),
    }),
  ),
};

type Kind = keyof typeof SCHEMAS;
export type Content<K extends Kind> = v.InferOutput<(typeof SCHEMAS)[K]>;
export type StoredDocument<K extends Kind> = { readonly content: Content<K>; readonly number: number };

type DocumentPlace = KeyedStore & {
  /** The directory with the backups of all clusters of this name. */
  readonly folder: string;
  readonly clusterUid: string;
};

/**
 * Stores what `update` makes of the newest document, unless that changes nothing. Returns the newest document.
 * @throws StoreError
 */
export async function storeDocument<K extends Kind>(
  place: DocumentPlace,
  kind: K,
  update: (before: Content<K> | undefined) => Content<K>,
  signal: AbortSignal,
  nowMs = Date.now(),
): Promise<StoredDocument<K>> {
  const { store, key } = place;
  const all = await listDocuments(place, kind, signal);
  const own = all.filter(({ keyId }) => keyId === key?.id);
  const newest = await readDocument(place, kind, signal).catch((error: unknown) => {
    // A new document replaces one that is damaged, or that a lifecycle rule has moved or deleted.
    if (!/^(BACKUP_|STORE_OBJECT_(ARCHIVED|MISSING))/.test(errorCode(error) ?? '')) {
      throw error;
    }
  });

  const content = update(newest?.content);
  if (newest?.name === own.at(-1)?.name && JSON.stringify(newest?.content) === JSON.stringify(content)) {
    return { content, number: all.at(-1)?.number ?? 0 };
  }

  const number = Math.max(Math.floor(nowMs / 1_000), (all.at(-1)?.number ?? 0) + 1);
  const stem = `${directoryOf(place, kind)}${String(number).padStart(10, '0')}`;
  const name = key ? `${stem}-${key.id}.json.enc` : `${stem}.json`;
  const written = store.write(name, streamOf([await sealDocument(kind, content, key)]), signal);
  // The archive and a backup Job can notice the same change.
  await written.catch(ignoring('STORE_OBJECT_EXISTS'));

  for (const { name } of own.slice(0, 1 - DOCUMENTS_KEPT).slice(-DOCUMENTS_KEPT)) {
    // An object lock can protect old documents.
    await store.remove(name, signal).catch(() => undefined);
  }
  return { content, number };
}

/** Returns the bytes of a document. @throws Error if it is too large */
export async function sealDocument<K extends Kind>(
  kind: K,
  content: Content<K>,
  key: BackupKey | undefined,
): Promise<Buffer> {
  const bytes = Buffer.from(JSON.stringify({ format: FORMAT, [kind]: content }));
  if (bytes.length > BYTES_MAX - ENCRYPTION_BYTES_MAX) {
    throw new Error(
      `the ${kind} of the cluster would take ${bytes.length} bytes, which is too large to store`,
    );
  }
  return key ? buffer(encryptStream(streamOf([bytes]), key.bytes)) : bytes;
}

/** Returns the documents for a manifest. */
export async function snapshotDocumentsOf(
  {
    spec,
    secrets,
    numbers,
  }: Pick<SnapshotDocuments, 'numbers'> & {
    readonly spec: Content<'spec'>;
    readonly secrets: Content<'secrets'> | undefined;
  },
  key: BackupKey | undefined,
  nowMs: number,
): Promise<SnapshotDocuments> {
  return {
    time: new Date(nowMs).toISOString(),
    ...(numbers && { numbers }),
    spec: (await sealDocument('spec', spec, key)).toString('base64'),
    ...(secrets && { secrets: (await sealDocument('secrets', secrets, key)).toString('base64') }),
  };
}

/**
 * Reads the document that is stored with a snapshot, and the last change between that snapshot and `untilMs`. Needs no
 * object that is older than the snapshot, unless an earlier release took the snapshot. Throws like `readDocument`.
 */
export async function readDocumentsSince<K extends Kind>(
  place: DocumentPlace,
  kind: K,
  { manifest, untilMs }: { readonly manifest: BackupManifest; readonly untilMs: number },
  signal: AbortSignal,
): Promise<{ readonly own?: Content<K>; readonly later: Content<K> | undefined }> {
  const { store, key } = place;
  const isTrusted = (manifest.encryption === null) === (key === undefined);
  const documents = isTrusted ? await readSnapshotDocuments(store, manifest, signal) : undefined;
  const text = documents?.[kind];
  if (documents === undefined || text === undefined) {
    const stored =
      (await readDocument(place, kind, signal, [0, untilMs])) ?? (await readDocument(place, kind, signal));
    return { later: stored?.content };
  }

  const title = `the ${kind} of ${store.place}${manifest.stored.name}`;
  // An earlier release gives a change the next number, whatever the time.
  const next = (documents.numbers?.[kind] ?? Infinity) + 1;
  const sinceMs = Math.min(next, Math.floor(Date.parse(documents.time) / 1_000)) * 1_000;
  return {
    own: await openDocument(kind, Buffer.from(text, 'base64'), key, title),
    later: (await readDocument(place, kind, signal, [sinceMs, untilMs]))?.content,
  };
}

/**
 * Reads the newest document of the series within a period. A reader that has a key ignores unencrypted documents,
 * because any writer of the store could have added those.
 * @throws StoreError, BackupDamagedError, BackupTooNewError, DecryptionError
 */
export async function readDocument<K extends Kind>(
  place: DocumentPlace,
  kind: K,
  signal: AbortSignal,
  [sinceMs, untilMs] = [0, Infinity],
) {
  const { store, key } = place;
  const keyIds: readonly (string | undefined)[] = key === undefined ? [undefined] : keyIdsOf(key);
  const { name } =
    (await listDocuments(place, kind, signal)).findLast(
      ({ keyId, number }) => keyIds.includes(keyId) && sinceMs <= number * 1_000 && number * 1_000 <= untilMs,
    ) ?? {};
  if (name === undefined) {
    return undefined;
  }
  const title = `${store.place}${name}`;
  let count = 0;
  const stored = await buffer(
    observeStream(await store.read(name, signal), ({ length }) => {
      count += length;
      if (count > BYTES_MAX) {
        throw new BackupDamagedError(`${title} is larger than ${BYTES_MAX} bytes`);
      }
    }),
  );
  return { name, content: await openDocument(kind, stored, key, title) };
}

/** Decrypts and parses a document. @throws BackupDamagedError, BackupTooNewError, DecryptionError */
export async function openDocument<K extends Kind>(
  kind: K,
  stored: Buffer,
  key: BackupKey | undefined,
  title: string,
): Promise<Content<K>> {
  const attempts = keysOf(key).map(({ bytes }) => buffer(decryptStream(streamOf([stored]), bytes)));
  const plain = await (key === undefined ? stored : Promise.any(attempts).catch(() => undefined));
  if (plain === undefined) {
    throw new DecryptionError(`${title} cannot be decrypted: the key is wrong, or the object was modified`);
  }
  const json = v.safeParse(
    v.pipe(v.string(), v.parseJson(), v.looseObject({ format: v.number() })),
    String(plain),
  );
  if (json.success && json.output.format > FORMAT) {
    throw new BackupTooNewError(`${title} has format ${json.output.format}; use a newer release of quorate`);
  }
  const parsed = v.safeParse(SCHEMAS[kind], json.success ? json.output[kind] : undefined);
  if (!parsed.success) {
    throw new BackupDamagedError(
      `${title} does not hold the ${kind} of a cluster; delete it to use the previous one`,
    );
  }
  return parsed.output;
}

function directoryOf({ folder, clusterUid }: DocumentPlace, kind: Kind): string {
  // The UID can come from a manifest, and must not lead to another directory.
  return `${folder}clusters/${clusterUid.replaceAll(/[^\w-]/g, '_')}/${kind}/`;
}

async function listDocuments(place: DocumentPlace, kind: Kind, signal: AbortSignal) {
  const directory = directoryOf(place, kind);
  return (await Array.fromAsync(place.store.list(directory, signal))).flatMap(({ name }) => {
    const [, number, keyId] = NAME.exec(name.slice(directory.length)) ?? [];
    return number === undefined ? [] : { name, number: Number(number), keyId };
  });
}
