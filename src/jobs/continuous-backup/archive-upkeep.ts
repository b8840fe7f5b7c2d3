/**
 * Keeps restores and listings short while an archive runs: takes interim snapshots by the volume of changes, thins them
 * out, and updates the index. All of this runs in the background, and a failure never interrupts the archive.
 */
import type { RevisionHistory } from '../../backup-catalog/backup-revision-history.ts';
import { isUsable, keyIdOf, purposeOf } from '../../backup-catalog/backup-revision-history.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import { RUN_SEGMENTS_MAX } from '../../backup-catalog/segment-runs.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';

export type UpkeepDeps = {
  readonly clock: Pick<Clock, 'pause'>;
  /** The key that the archive encrypts with. */
  readonly keyId: string | null;
  readonly takeSnapshot: () => Promise<BackupManifest>;
  /** Thins out the interim snapshots, updates the index, and returns the archive's history. */
  readonly tidy: () => Promise<RevisionHistory | undefined>;
  readonly areInterimSnapshotsPaused: () => boolean;
  readonly onFailure: (why: string) => void;
  readonly volumeBytesMin?: number | undefined;
};

/**
 * A snapshot is due when the changes since the last one weigh this share of the database. A replay then takes about as
 * long as the snapshot's own restore. Besides their bytes, each revision and each segment has a fixed weight.
 */
const DATABASE_SHARE = 0.5;
const REVISION_BYTES = 512;
const SEGMENT_BYTES = 64 * 1024;
/** The number of segments follows the clock, not the writes. It causes at most four snapshots a day. */
const SEGMENTS_COUNT_AFTER_MS = 6 * 3_600_000;
/** Less takes only seconds to replay. */
const VOLUME_BYTES_MIN = 32 * 1024 ** 2;

/** More interim snapshots exist only if the store refuses to delete them. */
const INTERIM_SNAPSHOTS_MAX = 100;
const RETRY_MS = 30_000;

export class ArchiveUpkeep {
  readonly #deps: UpkeepDeps;
  #snapshot = { revision: 0n, bytes: 0, takenAtMs: 0 };
  #interimCount = 0;
  /** The weights of the segments that the newest snapshot does not contain. */
  #weights: Weight[];
  #volume = 0;
  #segmentCount = 0;
  #untidySegments = Infinity;
  #wake = Promise.withResolvers<void>();

  constructor(deps: UpkeepDeps, history: RevisionHistory) {
    this.#deps = deps;
    // The listing has no uncompressed sizes, so earlier segments count only by their revisions.
    this.#weights = history.segments.map((segment) => weightOf(segment, 0));
    this.#observe(history);
  }

  onStored(segment: Segment, bytes: number): void {
    this.#untidySegments += 1;
    if (segment.last > this.#snapshot.revision) {
      const weight = weightOf(segment, bytes);
      this.#weights.push(weight);
      this.#volume += weight.bytes;
      this.#segmentCount += weight.count;
    }
    this.#wake.resolve();
  }

  /** Runs until `signal` fires. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, tidy, takeSnapshot, onFailure } = this.#deps;
    signal.addEventListener('abort', () => this.#wake.resolve(), { once: true });
    while (!signal.aborted) {
      this.#wake = Promise.withResolvers();
      try {
        if (this.#untidySegments >= RUN_SEGMENTS_MAX) {
          this.#untidySegments = 0;
          this.#observe(await tidy());
        } else if (this.#isSnapshotDue()) {
          this.#setSnapshot(await takeSnapshot());
          this.#untidySegments = Infinity;
        } else {
          await this.#wake.promise;
        }
      } catch (error) {
        if (!signal.aborted) {
          onFailure(errorText(error));
          await clock.pause(RETRY_MS, signal);
        }
      }
    }
  }

  #isSnapshotDue(): boolean {
    const { volumeBytesMin = VOLUME_BYTES_MIN } = this.#deps;
    const ageMs = (this.#weights.at(-1)?.lastSeenAtMs ?? 0) - this.#snapshot.takenAtMs;
    const volume = this.#volume + (ageMs > SEGMENTS_COUNT_AFTER_MS ? this.#segmentCount * SEGMENT_BYTES : 0);
    return (
      !this.#deps.areInterimSnapshotsPaused() &&
      this.#interimCount < INTERIM_SNAPSHOTS_MAX &&
      volume >= Math.max(volumeBytesMin, this.#snapshot.bytes * DATABASE_SHARE)
    );
  }

  /** A scheduled backup shortens the replay as well as an interim snapshot does. */
  #observe(history: RevisionHistory | undefined): void {
    const snapshots = history?.snapshots.filter(isUsable) ?? [];
    const newest = snapshots.findLast((each) => keyIdOf(each) === this.#deps.keyId);
    this.#interimCount = snapshots.filter((each) => purposeOf(each) === 'Interim').length;
    this.#setSnapshot(newest?.manifest);
  }

  #setSnapshot(manifest: BackupManifest | undefined): void {
    if (manifest !== undefined && manifest.etcd.revision >= this.#snapshot.revision) {
      this.#snapshot = {
        revision: BigInt(manifest.etcd.revision),
        bytes: manifest.snapshot.bytes,
        takenAtMs: Date.parse(manifest.takenAt),
      };
    }
    this.#weights = this.#weights.filter(({ last }) => last > this.#snapshot.revision).slice(-WEIGHTS_MAX);
    this.#volume = this.#weights.reduce((sum, { bytes }) => sum + bytes, 0);
    this.#segmentCount = this.#weights.reduce((sum, { count }) => sum + count, 0);
  }
}

/** This many segments outweigh the largest database. */
const WEIGHTS_MAX = 150_000;

type Weight = Pick<Segment, 'last' | 'lastSeenAtMs'> & { readonly bytes: number; readonly count: number };

function weightOf({ first, last, lastSeenAtMs, count = 1 }: Segment, bytes: number): Weight {
  return { last, lastSeenAtMs, count, bytes: bytes + Number(last - first + 1n) * REVISION_BYTES };
}
