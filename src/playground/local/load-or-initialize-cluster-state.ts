/** Loads the cluster in a state directory at startup, or initializes a new cluster if there is none. */
import { randomUUID } from 'node:crypto';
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
import {
  type ClusterFile,
  readClusterFile,
  readStateFile,
  unreadableStateError,
} from './cluster-identity-file.ts';
import { type AddressBlock, type ClusterPaths, formationNameOf } from './cluster-paths-and-addresses.ts';
import { type ApiState, createApiState, putConfigMap, setDesiredSize } from './fake-api-state.ts';
import { parseApiState } from './fake-api-state-file.ts';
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
export type OpenedState =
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
