/**
 * Stores the spec and the Secrets of an EtcdCluster next to its backups. Each is a series of numbered documents, to
 * which a writer adds only if the content has changed. Writers with different keys share a series.
 */

import { buffer } from 'node:stream/consumers';
import * as v from 'valibot';
import { BackupDamagedError, BackupTooNewError, ignoring } from '../../backup-catalog/catalog-errors.ts';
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

type DocumentPlace = KeyedStore & {
  /** The directory with the backups of all clusters of this name. */
  readonly folder: string;
  readonly clusterUid: string;
};

/** Stores what `update` makes of the newest document, unless that changes nothing. @throws StoreError */
export async function storeDocument<K extends Kind>(
  place: DocumentPlace,
  kind: K,
  update: (before: Content<K> | undefined) => Content<K>,
  signal: AbortSignal,
): Promise<Content<K>> {
  const { store, key } = place;
  const all = await listDocuments(place, kind, signal);
  const own = all.filter(({ keyId }) => keyId === key?.id);
  const newest = await readDocument(place, kind, signal).catch((error: unknown) => {
    // A new document replaces a damaged one.
    if (!errorCode(error)?.startsWith('BACKUP_')) {
      throw error;
    }
  });

  const content = update(newest?.content);
  if (newest?.name === own.at(-1)?.name && JSON.stringify(newest?.content) === JSON.stringify(content)) {
    return content;
  }

  const bytes = Buffer.from(JSON.stringify({ format: FORMAT, [kind]: content }));
  if (bytes.length > BYTES_MAX - ENCRYPTION_BYTES_MAX) {
    throw new Error(
      `the ${kind} of the cluster would take ${bytes.length} bytes, which is too large to store`,
    );
  }
  const stem = `${directoryOf(place, kind)}${String((all.at(-1)?.number ?? 0) + 1).padStart(10, '0')}`;
  const written = key
    ? store.write(`${stem}-${key.id}.json.enc`, encryptStream(streamOf([bytes]), key.bytes), signal)
    : store.write(`${stem}.json`, streamOf([bytes]), signal);
  // The archive and a backup Job can notice the same change.
  await written.catch(ignoring('STORE_OBJECT_EXISTS'));

  for (const { name } of own.slice(0, 1 - DOCUMENTS_KEPT).slice(-DOCUMENTS_KEPT)) {
    // An object lock can protect old documents.
    await store.remove(name, signal).catch(() => undefined);
  }
  return content;
}

/**
 * Reads the newest document. A reader that has a key ignores unencrypted documents, because any writer of the store
 * could have added those.
 * @throws StoreError, BackupDamagedError, BackupTooNewError, DecryptionError
 */
export async function readDocument<K extends Kind>(place: DocumentPlace, kind: K, signal: AbortSignal) {
  const { store, key } = place;
  const keyIds: readonly (string | undefined)[] = key === undefined ? [undefined] : keyIdsOf(key);
  const { name } =
    (await listDocuments(place, kind, signal)).findLast(({ keyId }) => keyIds.includes(keyId)) ?? {};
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
  return { name, stored, content: await openDocument(kind, stored, key, title) };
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
