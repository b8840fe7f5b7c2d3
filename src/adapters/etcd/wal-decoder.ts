import {
  FRAME_BYTES,
  isWalChecksumValid,
  RECORD_TYPE,
  readRecord,
  SECTOR_BYTES,
  type WalRecord,
} from './wal-record.ts';

/** One file of the WAL. */
type WalSegment = {
  readonly name: string;
  readonly sizeBytes: number;
  /** Only the last segment may end in the middle of a write. */
  readonly isLast: boolean;
};

/** Receives each record and the checksum of the previous record. Returns a clause that describes an invalid record. */
type RecordHandler = (record: WalRecord, previousCrc: number) => string | undefined;

/** Whether the decoder needs more bytes of the segment, or why the WAL cannot be read. */
export type Decoding = 'more' | 'over' | { readonly damaged: string };

/**
 * Decodes the bytes of consecutive segments into records. Stops at the same point as etcd's decoder (`decodeRecord`,
 * 3.5 to 3.7): at zeros, or at a torn write in the last segment. Entries can total hundreds of megabytes, so only those
 * that may be torn are checksummed; etcd itself checks all of them on every start. Never throws, whatever the input.
 */
export class WalDecoder {
  readonly #onRecord: RecordHandler;
  #segment: WalSegment = { name: '', sizeBytes: 0, isLast: true };
  #crc = 0;
  /** The bytes that are not decoded yet, and how many are needed for the next step. */
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  #neededBytes = FRAME_BYTES;
  /** The offset of the pending bytes in the segment. */
  #position = 0;
  #beganAt = 0;

  constructor(onRecord: RecordHandler) {
    this.#onRecord = onRecord;
  }

  /** The offset in the segment at which the last delivered record ends. */
  get position(): number {
    return this.#position;
  }

  /** Starts the next segment, optionally at the `position` of a record that is known to be complete. */
  begin(segment: WalSegment, position = 0): void {
    this.#segment = segment;
    this.#setPending(new Uint8Array(), FRAME_BYTES);
    this.#position = position;
    this.#beganAt = position;
  }

  /** Decodes the rest of the segment. Returns a clause that describes the problem if the WAL cannot be read. */
  async decodeAll(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<string | undefined> {
    for await (const chunk of chunks) {
      const decoding = this.push(chunk);
      if (decoding !== 'more') {
        return decoding === 'over' ? undefined : decoding.damaged;
      }
    }
    const end = this.finish();
    return typeof end === 'object' ? end.damaged : undefined;
  }

  /** Decodes the next bytes of the segment. */
  push(chunk: Uint8Array): Decoding {
    this.#pending.push(chunk);
    this.#pendingBytes += chunk.length;
    if (this.#pendingBytes < this.#neededBytes) {
      return 'more';
    }
    const bytes = this.#pending.length === 1 ? chunk : Buffer.concat(this.#pending);
    let offset = 0;
    for (;;) {
      const step = this.#decodeAt(bytes, offset);
      if (typeof step === 'object' && 'needed' in step) {
        this.#setPending(bytes.subarray(offset), step.needed);
        return 'more';
      }
      if (typeof step !== 'number') {
        return step;
      }
      offset += step;
      this.#position += step;
    }
  }

  /** Must be called at the end of the file. */
  finish(): Decoding {
    return this.#pendingBytes === 0 ? 'over' : this.#torn();
  }

  #setPending(rest: Uint8Array, neededBytes: number): void {
    this.#pending = rest.length === 0 ? [] : [rest];
    this.#pendingBytes = rest.length;
    this.#neededBytes = neededBytes;
  }

  /** Decodes the record at `offset`. Returns its size, the number of bytes needed to decode it, or the final result. */
  #decodeAt(bytes: Uint8Array, offset: number): number | { readonly needed: number } | Decoding {
    const reading = readRecord(bytes, offset);
    if (reading.kind === 'end') {
      return 'over';
    }
    const { size } = reading;
    if (reading.kind === 'short' && reading.bodySize === undefined) {
      return { needed: FRAME_BYTES };
    }
    if (size > this.#segment.sizeBytes - this.#position) {
      return this.#torn();
    }
    if (size > bytes.length - offset || reading.kind === 'short') {
      return { needed: size };
    }
    const mayBeTorn = this.#segment.isLast && (this.#beganAt === 0 || this.#position > this.#beganAt);
    const isSuspect = mayBeTorn && this.#hasEmptySector(bytes.subarray(offset, offset + size));
    if (reading.kind === 'garbled') {
      return isSuspect ? 'over' : this.#damaged('a record is corrupt');
    }
    return this.#accept(reading.record, isSuspect) ?? size;
  }

  #accept(record: WalRecord, isSuspect: boolean): Decoding | undefined {
    const previousCrc = this.#crc;
    if (record.type === RECORD_TYPE.crc) {
      if (previousCrc !== 0 && record.crc !== previousCrc) {
        return this.#damaged('its checksum does not continue from the previous segment of the WAL');
      }
    } else if ((isSuspect || record.type !== RECORD_TYPE.entry) && !isWalChecksumValid(previousCrc, record)) {
      return isSuspect ? 'over' : this.#damaged('the checksum of a record is wrong');
    }
    const why = this.#onRecord(record, previousCrc);
    this.#crc = record.crc;
    return why === undefined ? undefined : this.#damaged(why);
  }

  /**
   * Returns whether the record's body, split at sector boundaries, has a part with only zeros, like etcd's
   * `isTornEntry`.
   */
  #hasEmptySector(framed: Uint8Array): boolean {
    let start = FRAME_BYTES;
    while (start < framed.length) {
      const length = SECTOR_BYTES - ((this.#position + start) % SECTOR_BYTES);
      if (isEmpty(framed.subarray(start, start + length))) {
        return true;
      }
      start += length;
    }
    return false;
  }

  #torn(): Decoding {
    return this.#segment.isLast ? 'over' : this.#damaged('it ends in the middle of a record');
  }

  #damaged(why: string): Decoding {
    return { damaged: `${this.#segment.name}: ${why}` };
  }
}

function isEmpty(bytes: Uint8Array): boolean {
  for (const byte of bytes) {
    if (byte !== 0) {
      return false;
    }
  }
  return true;
}
