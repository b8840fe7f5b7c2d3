/** The simulated volume store of one agent. */

import {
  type VolumeStore,
  VolumeUnwritableError,
} from '../../src/adapters/volume/member-volume-interface.ts';
import type { LogEnd } from '../../src/model/last-wal-entry.ts';
import type { Volume as VolumeFinding } from '../../src/model/member-volume-state.ts';
import type { Marker } from '../../src/model/volume-identity-marker.ts';
import type { LogTail } from '../../src/model/wal-v2-entry-scan-result.ts';
import { recordAction } from './agent-decisions.ts';
import type { Agent } from './agent-state.ts';
import { agentStep } from './agent-time.ts';
import { writeTrace } from './base-world.ts';
import type { DataDir } from './etcd-log.ts';
import type { Volume } from './kube-state.ts';
import type { World } from './world.ts';

/** Writes reach the disk immediately, and complete for the agent up to this much later. */
const WRITING_MS_MAX = 4;

/** Volumes are never full or slow here, and etcd installs a snapshot in one step. */
const HEALTHY_DISK = {
  measure: async () => undefined,
  probeWrite: async () => undefined,
  installSnapshot: async () => undefined,
  commitLog: async () => undefined,
  discardDownload: async () => undefined,
  deleteTemporaryFiles: async () => undefined,
};

/**
 * Returns the store. Data moves have no effect unless etcd waits at the gate. The real store cannot check this, so the
 * agent must.
 */
export function createVolumeStore(world: World, agent: Agent): VolumeStore {
  const { pod } = agent;
  const { volume, ordinal } = pod;
  const written = <T>(value: T): Promise<T> =>
    new Promise((resolve) => {
      agentStep(world, agent, world.random.between(0, WRITING_MS_MAX), 'written', () => resolve(value));
    });
  const assertWritable = (): void => {
    if (!volume.isReadable) {
      throw new VolumeUnwritableError('The volume refused a write (EIO).');
    }
  };
  return {
    read: async () => readVolume(volume),
    ...HEALTHY_DISK,
    readLog: async () => logOf(volume),
    readLastEntry: async () => lastEntryOf(volume),
    writeMarker: async (fields) => {
      assertWritable();
      world.actions += 1;
      volume.marker = markerOf(world, volume, fields);
      volume.isMarkerDamaged = false;
      return written(volume.marker);
    },
    quarantineData: async (_reason, _message, place, generation) => {
      assertWritable();
      const copy = volume.discarded.find((each) => place === `${each.copy.place}/data`);
      if (copy !== undefined) {
        recordAction(world, agent);
        volume.discarded.splice(volume.discarded.indexOf(copy), 1);
        volume.quarantine.push(copy.data);
        return written('quarantine');
      }
      const { data } = volume;
      const evidence = recordAction(world, agent);
      if (data !== null && pod.etcd.kind === 'at-gate') {
        writeTrace(world, () => `m${ordinal} quarantines ${data.memberId} of ${data.clusterId}`);
        moveToQuarantine(world, volume, data, generation);
        volume.data = null;
        volume.place = undefined;
        world.checkFact({ kind: 'quarantined', pod, data, evidence });
      }
      return written('quarantine');
    },
    adoptData: async () => {
      assertWritable();
      recordAction(world, agent);
      if (volume.fetched !== null && pod.etcd.kind === 'at-gate') {
        writeTrace(world, () => `m${ordinal} installs the restored data`);
        volume.data = volume.fetched;
        volume.fetched = null;
      } else if (pod.etcd.kind === 'at-gate') {
        writeTrace(world, () => `m${ordinal} adopts the data at ${volume.place}`);
        volume.place = undefined;
      }
      return written(undefined);
    },
    restoreDiscardedData: async (place) => {
      assertWritable();
      recordAction(world, agent);
      const kept = volume.discarded.find(({ copy }) => copy.place === place);
      if (kept === undefined) {
        throw new VolumeUnwritableError('The volume refused a write (ENOENT).');
      }
      if (pod.etcd.kind === 'at-gate') {
        writeTrace(
          world,
          () => `m${ordinal} moves ${kept.data.memberId} of ${kept.data.clusterId} back from quarantine`,
        );
        volume.discarded.splice(volume.discarded.indexOf(kept), 1);
        volume.data = kept.data;
      }
      return written(undefined);
    },
    pruneQuarantine: async (keep) => {
      assertWritable();
      const evidence = recordAction(world, agent);
      const pruned = prunableOf(volume).slice(0, Math.max(0, prunableOf(volume).length - keep));
      for (const data of pruned) {
        volume.quarantine.splice(volume.quarantine.indexOf(data), 1);
        world.checkFact({ kind: 'pruned', pod, data, evidence });
      }
      return written(pruned.length);
    },
  };
}

function markerOf(world: World, volume: Volume, fields: Omit<Marker, 'volumeId'>): Marker {
  return { volumeId: volume.marker?.volumeId ?? `volume-${world.kube.nextKey++}`, ...fields };
}

/** Quarantines data. Data that a restore replaces is recorded with its generation, so that it can be moved back. */
function moveToQuarantine(world: World, volume: Volume, data: DataDir, generation: number | undefined): void {
  const marker = volume.isMarkerDamaged ? null : volume.marker;
  if (generation === undefined) {
    volume.quarantine.push(data);
    return;
  }
  const { clusterId, memberId } = data;
  const place = `quarantine/${world.kube.nextKey++}`;
  volume.discarded.push({
    data,
    copy: { place, clusterId, memberId, generation, ...(marker === null ? {} : { marker }) },
  });
}

/** Returns the quarantined copies of this cluster's data, oldest first. */
function prunableOf({ quarantine, marker }: Volume): Volume['quarantine'] {
  return quarantine.filter((copyOfData) => copyOfData.clusterId === marker?.clusterId);
}

function readVolume(volume: Volume): VolumeFinding {
  if (!volume.isReadable) {
    return { kind: 'unreadable', why: 'EIO' };
  }
  const { marker, isMarkerDamaged } = volume;
  return {
    kind: 'readable',
    marker: isMarkerDamaged
      ? { kind: 'invalid', why: 'it is not JSON' }
      : marker === null
        ? { kind: 'none' }
        : { kind: 'present', marker },
    wal: walOf(volume),
    prunable: prunableOf(volume).length,
    discarded: volume.discarded.map(({ copy }) => copy),
  };
}

function walOf({ data, place }: Volume): Extract<VolumeFinding, { kind: 'readable' }>['wal'] {
  if (data === null) {
    return { kind: 'none' };
  }
  const where = place === undefined ? {} : { place };
  return data.damage === 'unreadable'
    ? { kind: 'unreadable', why: 'torn record', ...where }
    : {
        kind: 'present',
        clusterId: data.clusterId,
        memberId: data.memberId,
        ...where,
        ...(data.log.length === 0 ? { isBlank: true } : {}),
      };
}

function lastEntryOf({ data }: Volume): LogEnd {
  const last = data?.log.at(-1);
  return last === undefined
    ? { unreadable: 'ENOENT' }
    : {
        term: BigInt(last.term),
        index: BigInt(last.index),
        commit: BigInt(data?.log[data.durableCommit - 1]?.index ?? 0),
      };
}

function logOf({ data }: Volume): LogTail {
  return data === null
    ? { kind: 'unknown', why: 'ENOENT' }
    : { kind: 'read', entries: 9n, lastIndex: 9n, lastV2Index: data.damage === 'too-old' ? 4n : null };
}
