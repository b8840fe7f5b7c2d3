/** The file `cluster.json`, which identifies a local cluster for the lifetime of its state directory. */
import { readFileSync } from 'node:fs';
import * as v from 'valibot';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { type AddressBlock, addressBlockOf } from './cluster-paths-and-addresses.ts';
import { LocalClusterError } from './local-cluster-error.ts';

export type ClusterFile = {
  /** The name of the StatefulSet. */
  readonly name: string;
  readonly namespace: string;
  /** The block never changes, because the etcd member list contains its addresses. */
  readonly block: AddressBlock;
  /** For example, `3.6.16`. */
  readonly etcdVersion: string;
};

/** The version of the file format, so that future releases can recognize it. */
const FORMAT = 1;

const fileSchema = v.object({
  format: v.literal(FORMAT),
  name: v.pipe(v.string(), v.regex(/^[a-z]([a-z0-9-]{0,40}[a-z0-9])?$/)),
  namespace: v.pipe(v.string(), v.minLength(1)),
  block: v.pipe(
    v.string(),
    v.transform(addressBlockOf),
    v.custom<AddressBlock>((block) => block !== undefined, 'not a block of loopback addresses'),
  ),
  etcdVersion: v.pipe(v.string(), v.minLength(1)),
});

/**
 * Reads `cluster.json`. Returns undefined if the state directory contains no cluster.
 * @throws LocalClusterError `STATE_UNREADABLE`
 */
export function readClusterFile(path: string): ClusterFile | undefined {
  const text = readStateFile(path);
  if (text === undefined) {
    return undefined;
  }
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), fileSchema), text);
  if (!parsed.success) {
    throw unreadableStateError(path, v.summarize(parsed.issues));
  }
  const { format: _, ...file } = parsed.output;
  return file;
}

/** Serializes the file in the format that `readClusterFile` reads. */
export function formatClusterFile(file: ClusterFile): string {
  return `${JSON.stringify({ format: FORMAT, ...file }, null, 2)}\n`;
}

/**
 * Reads a file in the state directory. Returns undefined only if the file is known not to exist.
 * @throws LocalClusterError `STATE_UNREADABLE`
 */
export function readStateFile(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return undefined;
    }
    throw unreadableStateError(path, errorText(error), error);
  }
}

/** Returns the error for an unreadable or invalid file in the state directory. */
export function unreadableStateError(path: string, why: string, cause?: unknown): LocalClusterError {
  const oneLine = why.replaceAll(/\s+/g, ' ').trim();
  return new LocalClusterError(
    'STATE_UNREADABLE',
    `${path} cannot be read (${oneLine}); repair the file, or create a new cluster in another state directory`,
    cause,
  );
}
