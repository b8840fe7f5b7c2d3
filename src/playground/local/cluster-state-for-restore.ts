/** The restore state machine's view of a local cluster, read from its volumes and its formation ConfigMap. */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { readLastEntry } from '../../adapters/etcd/read-last-wal-entry.ts';
import { readWal } from '../../adapters/etcd/read-wal-member-identity.ts';
import { readMarker } from '../../adapters/volume/read-volume-identity-marker.ts';
import type { ConfigMapData } from '../../model/formation-config-map.ts';
import { type EtcdId, quorumOf } from '../../model/member.ts';
import { podNameOf } from '../../model/member-names-and-urls.ts';
import type { ClusterFacts, StoredState } from '../../model/restore/state-machine-types.ts';
import { entriesSinceStart } from '../../model/restore-revision-bump.ts';
import { chooseSurvivor, NEWEST, type Survivor, survivorText } from '../../model/surviving-member.ts';
import { MARKER_FILE } from '../../model/volume-identity-marker.ts';
import { apiUrlOf, type ClusterPaths, formationNameOf, pathsOf } from './cluster-paths-and-addresses.ts';
import {
  type ApiState,
  configMapNamed,
  desiredSizeOf,
  type LocalConfigMap,
  putConfigMap,
} from './fake-api-state.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { type ClusterFile, openExisting, saveApiState } from './state-directory.ts';
import { runningSupervisor } from './supervisor-processes.ts';

type MemberVolume = {
  readonly name: string;
  readonly ordinal: number;
  readonly directory: string;
  readonly clusterId: EtcdId;
};

/** The state of the members: possibly running with the old data, stopped, starting, or all serving. */
export type MembersState = 'old' | 'stopped' | 'starting' | 'serving';

const READ_MS_MAX = 60_000;

export async function localClusterFacts(
  folder: string,
  stored: StoredState,
  members: MembersState,
): Promise<ClusterFacts> {
  const paths = pathsOf(folder);
  const { file, api } = openExisting(paths);
  const { formation, restores } = stored;

  const volumes = members === 'starting' ? [] : await readVolumes(paths, file.name);
  const active = restores?.active;
  const generation = active?.from?.generation ?? formation.generation;
  const own = volumes.filter(
    ({ clusterId }) => formation.phase === 'Formed' && clusterId === formation.clusterId,
  );
  const survivors = active?.cutover === undefined ? await survivorsOn(own, members === 'stopped') : [];

  return {
    name: file.name,
    // The demo stops its members by scaling to 0, so the desired size alone can be too small.
    size: Math.max(desiredSizeOf(api), 1, ...volumes.map(({ ordinal }) => ordinal + 1)),
    isEphemeral: false,
    // The volumes are directories without a size limit.
    members: volumes.map(({ name, clusterId }) => ({
      name,
      uid: name,
      canStopEtcd: false,
      canRestore: true,
      spareBytes: Infinity,
      runs: members === 'old' ? { clusterId, generation } : 'nothing',
    })),
    quorum: 'unclear',
    quorumSize: quorumOf(desiredSizeOf(api)),
    survivors,
    servedClusterIds: members === 'serving' ? own.map(({ clusterId }) => clusterId) : [],
    incomplete: undefined,
    revision: 0,
    appliedIndex: Math.max(
      0,
      ...survivors.map(({ last }) => (last && 'index' in last ? entriesSinceStart(BigInt(last.index)) : 0)),
    ),
  };
}

/**
 * Checks that a recovery is both necessary and possible.
 * @throws LocalClusterError `QUORUM_LEFT` or `SURVIVOR_MISSING`
 */
export function assertRecoverable({ survivors, quorumSize }: ClusterFacts, size: number): void {
  if (size > 0 && survivors.length >= quorumSize) {
    throw new LocalClusterError(
      'QUORUM_LEFT',
      `no recovery is needed: ${survivors.length} of ${size} members still have their data, which is a quorum; run \`quorate up\` to bring the cluster back without data loss`,
    );
  }
  if (chooseSurvivor(NEWEST, survivors) === undefined) {
    throw new LocalClusterError(
      'SURVIVOR_MISSING',
      `cannot recover: no member has readable data (${survivors.map(survivorText).join('; ') || 'all disks are empty'}); restore a backup with \`quorate restore\``,
    );
  }
}

/** Returns the volumes that hold data, except those that are retained from removed members. */
async function readVolumes(paths: ClusterPaths, cluster: string): Promise<readonly MemberVolume[]> {
  const volumes: MemberVolume[] = [];
  for (const ordinal of (existsSync(paths.volumes) ? readdirSync(paths.volumes) : [])
    .map(Number)
    .toSorted()) {
    const directory = paths.dataOf(ordinal);
    const wal = await readWal(directory, AbortSignal.timeout(READ_MS_MAX));
    const removed = await readRemovedMember(paths.volumeOf(ordinal));
    if (wal.kind === 'present' && wal.memberId !== removed) {
      volumes.push({ name: podNameOf(cluster, ordinal), ordinal, directory, clusterId: wal.clusterId });
    }
  }
  return volumes;
}

/** Returns the ID of the member that left the cluster, according to the marker on `volume`. */
export async function readRemovedMember(volume: string): Promise<string | undefined> {
  const found = await readMarker(join(volume, MARKER_FILE));
  return found.kind === 'present' ? found.marker.removedMember : undefined;
}

function survivorsOn(volumes: readonly MemberVolume[], isFenced: boolean): Promise<readonly Survivor[]> {
  return Promise.all(
    volumes.map(async ({ name, ordinal, directory }) => ({
      name,
      ordinal,
      isFenced,
      last: await readLastEntry(directory, AbortSignal.timeout(READ_MS_MAX)),
    })),
  );
}

const API_MS_MAX = 5_000;
const RETRY_MS = 50;

/** The supervisor writes each change to the file before it responds, so the file is always current. */
function openFormation(paths: ClusterPaths): { file: ClusterFile; api: ApiState; configMap: LocalConfigMap } {
  const { file, api } = openExisting(paths);
  const configMap = configMapNamed(api, formationNameOf(file.name));
  if (configMap === undefined) {
    throw new LocalClusterError(
      'STATE_UNREADABLE',
      `${paths.apiFile} has no formation record (the ConfigMap that records whether the cluster was bootstrapped)`,
    );
  }
  return { file, api, configMap };
}

/**
 * Reads the formation ConfigMap of the cluster in `folder`.
 * @throws LocalClusterError the same errors as `openExisting`
 */
export function readFormation(folder: string): LocalConfigMap {
  return openFormation(pathsOf(folder)).configMap;
}

/**
 * Replaces the data of the formation ConfigMap: through the API if a supervisor is running, and in the file otherwise.
 * Does nothing if the ConfigMap no longer has `version`, or the supervisor is starting or stopping.
 */
export async function swapFormation(folder: string, data: ConfigMapData, version: number): Promise<void> {
  const paths = pathsOf(folder);
  const { file, api, configMap } = openFormation(paths);
  if (runningSupervisor(paths.lockFile) === undefined) {
    if (configMap.resourceVersion === version) {
      saveApiState(paths, putConfigMap(api, { ...configMap, data }, Date.now()));
    }
    return;
  }
  await fetch(`${apiUrlOf(file.block)}/api/v1/namespaces/${file.namespace}/configmaps/${configMap.name}`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ metadata: { resourceVersion: String(version) }, data }),
    signal: AbortSignal.timeout(API_MS_MAX),
  }).then(
    (response) => response.arrayBuffer(),
    () => delay(RETRY_MS),
  );
}
