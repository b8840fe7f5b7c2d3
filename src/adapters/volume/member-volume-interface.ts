import type { Reason } from '../../model/agent-decision-reasons.ts';
import type { LogEnd } from '../../model/last-wal-entry.ts';
import type { Volume, VolumeSpace } from '../../model/member-volume-state.ts';
import type { Marker } from '../../model/volume-identity-marker.ts';
import type { LogTail } from '../../model/wal-v2-entry-scan-result.ts';

/** One member's volume. Data is moved within the volume; only `pruneQuarantine` deletes a copy. */
export type VolumeStore = {
  /** Reads the marker and the identity in the WAL. Reports an unreadable volume in the result instead of throwing. */
  read(signal: AbortSignal): Promise<Volume>;
  /** Measures the current disk usage, also while etcd is writing. Returns undefined if the measurement fails. */
  measure(): Promise<VolumeSpace | undefined>;
  /** Reads what etcd 3.`minor` would replay from the WAL in `data/`. Returns `unknown` if the WAL is unreadable. */
  readLog(minor: number, signal: AbortSignal): Promise<LogTail>;
  /** Reads the last entry of the WAL in `data/`, or of the unmanaged data at `place`, also while etcd is writing. */
  readLastEntry(signal: AbortSignal, place?: string): Promise<LogEnd>;
  /**
   * Replaces the marker atomically. Keeps `volumeId`, or generates one if there was no readable marker.
   * @throws {VolumeUnwritableError}
   */
  writeMarker(marker: Omit<Marker, 'volumeId'>): Promise<Marker>;
  /**
   * Moves `data/`, or the data of an unmanaged etcd at `place`, into `quarantine/`, and records the reason. Call it
   * only while etcd waits at the gate. With the `generation` of the restore that replaces the data, the copy is later
   * listed as `discarded`.
   * @returns the new location of the data
   * @throws {VolumeUnwritableError}
   */
  quarantineData(reason: Reason, message: string, place?: string, generation?: number): Promise<string>;
  /**
   * Renames the data at `place`, such as that of an unmanaged etcd, to `data/`. After a crash, the data is at one of
   * the two paths. Call it only while etcd waits at the gate.
   * @throws {VolumeUnwritableError}
   */
  adoptData(place: string): Promise<void>;
  /**
   * Renames the discarded copy at `place` back to `data/`. First quarantines anything that an etcd without a WAL left
   * there. Call it only while etcd waits at the gate.
   * @throws {VolumeUnwritableError}
   */
  restoreDiscardedData(place: string): Promise<void>;
  /**
   * Replaces the database with the received snapshot `file`. Call it only while etcd waits at the gate.
   * @throws {VolumeUnwritableError}
   */
  installSnapshot(file: string): Promise<void>;
  /**
   * Marks every entry of the WAL as committed. Call it only for the only voter, while etcd waits at the gate.
   * @throws {VolumeUnwritableError}
   */
  commitLog(): Promise<void>;
  /**
   * Deletes partly received snapshots and the directory of a test start. Call it only while etcd waits at the gate.
   * @throws {VolumeUnwritableError}
   */
  deleteTemporaryFiles(): Promise<void>;
  /** Deletes downloaded data of a restore that etcd never started on. @throws {VolumeUnwritableError} */
  discardDownload(): Promise<void>;
  /** Writes and syncs a small file, and returns the error unless the volume is only full. Hangs if the disk does. */
  probeWrite(): Promise<string | undefined>;
  /**
   * Deletes the quarantined copies of this cluster's data, except the newest `keep`. Data of other clusters is kept.
   * @returns the number of deleted copies
   * @throws {VolumeUnwritableError}
   */
  pruneQuarantine(keep: number): Promise<number>;
};

/** A write failed because the volume is full, read-only or missing. Nothing was partially written. */
export class VolumeUnwritableError extends Error {
  override readonly name = 'VolumeUnwritableError';
  readonly code = 'VOLUME_UNWRITABLE';
}
