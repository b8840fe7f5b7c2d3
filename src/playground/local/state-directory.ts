/** Reads, initializes, writes and removes the files in the state directory of a local cluster. */

import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { rm, rmdir } from 'node:fs/promises';
import * as v from 'valibot';
import { formatFormationRecord } from '../../model/cluster-formation-record.ts';
import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  isSupported,
  maxLearnersOf,
  parseEtcdVersion,
  SUPPORTED_MINORS,
} from '../../model/etcd-version.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import {
  type AddressBlock,
  addressBlockOf,
  type ClusterPaths,
  formationNameOf,
} from './cluster-paths-and-addresses.ts';
import {
  type ApiState,
  createApiState,
  formatApiState,
  parseApiState,
  putConfigMap,
  setDesiredSize,
} from './fake-api-state.ts';
import { LocalClusterError } from './local-cluster-error.ts';

/** The settings that a user can request. An existing cluster keeps its values for the settings that are omitted. */
export type LocalClusterSettings = {
  readonly name?: string;
  /** The desired number of members. */
  readonly size?: number;
  readonly etcdVersion?: string;
  /** The addresses to listen on. Defaults to the first free block of loopback addresses. */
  readonly block?: AddressBlock;
};

/** For a new cluster, `file` has no address block yet. */
type OpenedState =
  | { readonly isNew: true; readonly file: Omit<ClusterFile, 'block'>; readonly api: ApiState }
  | { readonly isNew: false; readonly file: ClusterFile; readonly api: ApiState };

const DEFAULT_NAME = 'demo';
const DEFAULT_SIZE = 3;
const NAMESPACE = 'default';

/**
 * Reads the cluster at `paths`, or returns the initial state of a new cluster. Writes nothing.
 * @throws LocalClusterError `STATE_UNREADABLE`, `STATE_MISMATCH`, `SIZE_INVALID`, `ETCD_UNSUPPORTED`
 */
export function openState(paths: ClusterPaths, settings: LocalClusterSettings, nowMs: number): OpenedState {
  if (settings.size !== undefined) {
    checkSize(settings.size);
  }
  const file = readClusterFile(paths.clusterFile);
  if (file === undefined) {
    return newState(settings, nowMs);
  }
  rejectMismatch(paths.folder, 'name', file.name, settings.name);
  rejectMismatch(paths.folder, 'etcd version', file.etcdVersion, settings.etcdVersion);
  rejectMismatch(paths.folder, 'network', file.block, settings.block);
  const text = readStateFile(paths.apiFile);
  const api = parseApiState(text ?? '');
  if ('invalid' in api) {
    throw unreadableStateError(paths.apiFile, text === undefined ? 'it is missing' : api.invalid);
  }
  return { isNew: false, file, api: settings.size === undefined ? api : setDesiredSize(api, settings.size) };
}

/**
 * Reads the existing cluster at `paths`.
 * @throws LocalClusterError `CLUSTER_NOT_RUNNING` if there is no cluster, or the errors of `openState`
 */
export function openExisting(paths: ClusterPaths): Extract<OpenedState, { isNew: false }> {
  const state = openState(paths, {}, Date.now());
  if (state.isNew) {
    throw new LocalClusterError(
      'CLUSTER_NOT_RUNNING',
      `there is no cluster in ${paths.folder}; create one with \`quorate up\`, or select another state directory with --state`,
    );
  }
  return state;
}

/**
 * Checks that `size` is a valid number of members.
 * @throws LocalClusterError `SIZE_INVALID`
 */
export function checkSize(size: number): void {
  if (!Number.isInteger(size) || size < 0 || size > ORDINAL_MAX + 1) {
    throw new LocalClusterError(
      'SIZE_INVALID',
      `invalid cluster size ${size}; specify an integer from 0 to ${ORDINAL_MAX + 1}`,
    );
  }
}

/**
 * Parses an etcd version and checks that it is supported.
 * @throws LocalClusterError `ETCD_UNSUPPORTED`
 */
export function checkEtcdVersion(text: string): EtcdVersion {
  const version = parseEtcdVersion(text);
  if (version === undefined || !isSupported(version)) {
    const minors = SUPPORTED_MINORS.map((minor) => `3.${minor}`).join(', ');
    throw new LocalClusterError(
      'ETCD_UNSUPPORTED',
      `etcd ${text} is not supported; use a release of ${minors}, such as ${DEFAULT_ETCD_VERSION}`,
    );
  }
  return version;
}

function newState(settings: LocalClusterSettings, nowMs: number): OpenedState {
  const name = settings.name ?? DEFAULT_NAME;
  const etcdVersion = settings.etcdVersion ?? DEFAULT_ETCD_VERSION;
  const version = checkEtcdVersion(etcdVersion);
  const uid = randomUUID();
  const empty = createApiState({
    namespace: NAMESPACE,
    name,
    uid,
    replicas: settings.size ?? DEFAULT_SIZE,
    nowMs,
  });
  // The creator of a cluster records explicitly, and only once, that the cluster has never been formed.
  const record = formatFormationRecord({
    phase: 'Unformed',
    clusterUid: uid,
    generation: 1,
    maxLearners: maxLearnersOf(version),
  });
  const formation = { name: formationNameOf(name), uid: randomUUID(), data: { record } };
  return {
    isNew: true,
    file: { name, namespace: NAMESPACE, etcdVersion },
    api: putConfigMap(empty, formation, nowMs),
  };
}

function rejectMismatch(folder: string, what: string, actual: string, requested: string | undefined): void {
  if (requested !== undefined && requested !== actual) {
    throw new LocalClusterError(
      'STATE_MISMATCH',
      `the ${what} of the cluster in ${folder} is ${actual}, not ${requested}; omit that option, or use another state directory`,
    );
  }
}

/** The version of the file format, so that future releases can recognize it. */
const FORMAT = 1;

/** The file `cluster.json`, which identifies a local cluster for the lifetime of its state directory. */
const fileSchema = v.object({
  format: v.literal(FORMAT),
  /** The name of the StatefulSet. */
  name: v.pipe(v.string(), v.regex(/^[a-z]([a-z0-9-]{0,40}[a-z0-9])?$/)),
  namespace: v.pipe(v.string(), v.minLength(1)),
  /** The block never changes, because the etcd member list contains its addresses. */
  block: v.pipe(
    v.string(),
    v.transform(addressBlockOf),
    v.custom<AddressBlock>((block) => block !== undefined, 'not a block of loopback addresses'),
  ),
  /** For example, `3.6.16`. */
  etcdVersion: v.pipe(v.string(), v.minLength(1)),
});

export type ClusterFile = Omit<Readonly<v.InferOutput<typeof fileSchema>>, 'format'>;

/**
 * Reads `cluster.json`. Returns undefined if the state directory contains no cluster.
 * @throws LocalClusterError `STATE_UNREADABLE`
 */
function readClusterFile(path: string): ClusterFile | undefined {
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

/** Writes `cluster.json`. @throws LocalClusterError `STATE_UNWRITABLE` */
export function saveClusterFile(paths: ClusterPaths, file: ClusterFile): void {
  save(paths.clusterFile, `${JSON.stringify({ format: FORMAT, ...file }, null, 2)}\n`);
}

/** Writes `api.json`. @throws LocalClusterError `STATE_UNWRITABLE` */
export function saveApiState(paths: ClusterPaths, state: ApiState): void {
  save(paths.apiFile, formatApiState(state));
}

/**
 * Reads a file in the state directory. Returns undefined only if the file is known not to exist.
 * @throws LocalClusterError `STATE_UNREADABLE`
 */
function readStateFile(path: string): string | undefined {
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
function unreadableStateError(path: string, why: string, cause?: unknown): LocalClusterError {
  const oneLine = why.replaceAll(/\s+/g, ' ').trim();
  return new LocalClusterError(
    'STATE_UNREADABLE',
    `${path} cannot be read (${oneLine}); repair the file, or create a new cluster in another state directory`,
    cause,
  );
}

/** Replaces a file atomically. The write is synchronous, so it is complete before the caller acknowledges the change. */
function save(path: string, text: string): void {
  const temporary = `${path}.new`;
  try {
    writeFileSync(temporary, text, { mode: 0o600 });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw unwritableStateError(path, error);
  }
}

/** Returns the error for a file or directory of the state that cannot be written. */
export function unwritableStateError(path: string, cause: unknown): LocalClusterError {
  return new LocalClusterError(
    'STATE_UNWRITABLE',
    `${path} cannot be written (${errorText(cause)}); free up disk space, or use a state directory that you can write to`,
    cause,
  );
}

/**
 * Removes a cluster's state, including its volumes. The directory itself is removed only if it is then empty, because
 * the user can choose any directory.
 */
export async function removeState(paths: ClusterPaths): Promise<void> {
  const { apiFile, volumes, runs, logs, controlSocket, lockFile, supervisorLog, clusterFile } = paths;
  // Without api.json, a partly removed cluster cannot be started. With cluster.json, the removal can be repeated.
  for (const path of [apiFile, volumes, runs, logs, controlSocket, lockFile, supervisorLog, clusterFile]) {
    await rm(path, { recursive: true, force: true });
  }
  try {
    await rmdir(paths.folder);
  } catch (error) {
    if (!IGNORED_CODES.has(errorCode(error) ?? '')) {
      throw error;
    }
  }
}

/** The directory contains other files, is already gone, or cannot be removed from its parent. */
const IGNORED_CODES: ReadonlySet<string> = new Set([
  'ENOTEMPTY',
  'EEXIST',
  'ENOENT',
  'EACCES',
  'EPERM',
  'EBUSY',
]);
