import type { LogTail } from '../../model/wal-v2-entry-scan-result.ts';
import { decodeProtobufFields, type ProtobufFields } from './protobuf-fields.ts';
import { isWalChecksumValid, RECORD_TYPE, type WalRecord } from './wal-record.ts';

/** A snapshot that is recorded in the WAL. */
export type SnapshotRecord = { readonly index: bigint; readonly term: bigint };

/**
 * Collects what etcd would encounter when replaying the WAL records, like `ReadAll` in etcd's `wal.go` (3.5 to 3.7).
 */
export class ReplayScan {
  readonly #snapshots: SnapshotRecord[] = [];
  #commit = 0n;
  #firstIndex: bigint | undefined;
  #lastIndex: bigint | undefined;
  /** The index of the latest entry that does not directly follow its predecessor. */
  #gapAt = 0n;
  /** The indexes of the entries that are etcd v2 requests, in order. */
  #v2Indexes: bigint[] = [];

  /**
   * Processes the next record. Returns a clause that describes the problem if etcd could not parse the record either.
   */
  addRecord(record: WalRecord, previousCrc: number): string | undefined {
    switch (record.type) {
      case RECORD_TYPE.metadata:
      case RECORD_TYPE.crc:
        return undefined;
      case RECORD_TYPE.state:
        return this.#addState(decodeProtobufFields(record.data));
      case RECORD_TYPE.snapshot:
        return this.#addSnapshot(decodeProtobufFields(record.data));
      case RECORD_TYPE.entry:
        return this.#addEntry(record, previousCrc);
      default:
        return `WAL record type ${record.type} is unknown`;
    }
  }

  /**
   * Returns what etcd would replay, starting at the newest committed snapshot that satisfies `isUsable`. Returns
   * undefined if the records contain no such snapshot.
   */
  tail(isUsable: (snapshot: SnapshotRecord) => boolean): LogTail | undefined {
    const snapshot = this.#snapshots.findLast((each) => each.index <= this.#commit && isUsable(each));
    if (snapshot === undefined) {
      return undefined;
    }
    const next = snapshot.index + 1n;
    const lastIndex = this.#lastIndex ?? 0n;
    if (lastIndex < next) {
      return { kind: 'read', entries: 0n, lastIndex: snapshot.index, lastV2Index: null };
    }
    if ((this.#firstIndex ?? 0n) > next || this.#gapAt > next) {
      return {
        kind: 'unknown',
        why: `entries are missing after the snapshot at index ${snapshot.index}`,
      };
    }
    const lastV2 = this.#v2Indexes.at(-1) ?? 0n;
    const lastV2Index = lastV2 >= next ? lastV2 : null;
    return { kind: 'read', entries: lastIndex - snapshot.index, lastIndex, lastV2Index };
  }

  /** Whether the records are from a WAL that etcd has created but has not committed anything to yet. */
  get isBlank(): boolean {
    const [initial, ...others] = this.#snapshots;
    return this.#commit === 0n && initial?.index === 0n && others.length === 0;
  }

  /** `raftpb.HardState`: commit is field 3. */
  #addState(state: ProtobufFields | undefined): string | undefined {
    const commit = state?.get(3) ?? 0n;
    if (state === undefined || typeof commit !== 'bigint') {
      return 'a raft state record is corrupt';
    }
    this.#commit = commit;
    return undefined;
  }

  /** `walpb.Snapshot`: index is field 1, term is field 2. */
  #addSnapshot(snapshot: ProtobufFields | undefined): string | undefined {
    const [index = 0n, term = 0n] = [snapshot?.get(1), snapshot?.get(2)];
    if (snapshot === undefined || typeof index !== 'bigint' || typeof term !== 'bigint') {
      return 'a snapshot record is corrupt';
    }
    this.#snapshots.push({ index, term });
    return undefined;
  }

  /** `raftpb.Entry`: type is field 1, index is field 3, data is field 4. */
  #addEntry(record: WalRecord, previousCrc: number): string | undefined {
    const entry = decodeProtobufFields(record.data);
    const [type = 0n, index = 0n, data = NO_DATA] = [entry?.get(1), entry?.get(3), entry?.get(4)];
    if (entry === undefined || typeof index !== 'bigint' || typeof data === 'bigint') {
      return 'an entry is corrupt';
    }
    const kind = type === ENTRY_NORMAL ? kindOfRequest(data) : 'none';
    if (kind === 'garbled' || (kind === 'v2' && !isWalChecksumValid(previousCrc, record))) {
      return `the entry at index ${index} is corrupt`;
    }
    this.#advanceTo(index);
    if (kind === 'v2') {
      this.#v2Indexes.push(index);
    }
    return undefined;
  }

  /**
   * Advances to `index`. An entry replaces those with the same or a higher index, which a former leader never
   * committed.
   */
  #advanceTo(index: bigint): void {
    while ((this.#v2Indexes.at(-1) ?? 0n) >= index && this.#v2Indexes.length > 0) {
      this.#v2Indexes.pop();
    }
    if (this.#lastIndex !== undefined && index > this.#lastIndex + 1n) {
      this.#gapAt = index;
    }
    this.#firstIndex ??= index;
    this.#lastIndex = index;
  }
}

const NO_DATA = new Uint8Array();

/** `raftpb.EntryNormal`. The other types are membership changes. */
const ENTRY_NORMAL = 0n;

/**
 * In `etcdserverpb.Request`, this field is the method, such as PUT. In `InternalRaftRequest`, it is a `Request` (until
 * 3.6).
 */
const V2_FIELD = 2;

/**
 * Classifies the request in a normal entry. etcd 3.6 parses the data as an `InternalRaftRequest`, and falls back to a
 * v2 `Request` (`applyEntryNormal`). 3.7 has no fallback, and panics.
 *
 * Field 2 identifies a v2 request in both encodings. A `Request` always has its method there (proto2, not nullable). An
 * `InternalRaftRequest` has only ever used that field for a nested `Request`, and 3.7 reserves it. A `Request` never
 * parses as an `InternalRaftRequest`: its path has the field number of `range` and starts with "/", which is not a
 * valid field. An entry without data is a new leader's no-op.
 */
function kindOfRequest(data: Uint8Array): 'none' | 'v3' | 'v2' | 'garbled' {
  if (data.length === 0) {
    return 'none';
  }
  const request = decodeProtobufFields(data);
  if (request === undefined) {
    return 'garbled';
  }
  return request.has(V2_FIELD) ? 'v2' : 'v3';
}
