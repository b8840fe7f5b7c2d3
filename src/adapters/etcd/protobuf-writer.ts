/** A field of a protobuf message. Integers are encoded as varints, and bytes as length-delimited fields. */
export type WrittenField = readonly [number: number, value: bigint | Uint8Array];

const LENGTH_DELIMITED = 2;
const VARINT_BYTES_MAX = 10;
const SMALL_MAX = 2n ** 31n;

/** Encodes a message with these fields, in this order. A replay encodes several messages for each revision. */
export function encodeMessage(fields: readonly WrittenField[]): Buffer {
  let bytesMax = 0;
  for (const [, value] of fields) {
    bytesMax += 2 * VARINT_BYTES_MAX + (typeof value === 'bigint' ? 0 : value.length);
  }
  const message = Buffer.allocUnsafe(bytesMax);
  let at = 0;
  for (const [number, value] of fields) {
    if (typeof value === 'bigint') {
      at = writeVarint(message, writeSmall(message, at, number << 3), value);
    } else {
      at = writeSmall(message, writeSmall(message, at, (number << 3) | LENGTH_DELIMITED), value.length);
      message.set(value, at);
      at += value.length;
    }
  }
  return message.subarray(0, at);
}

/** Encodes a varint. A negative number is encoded as its 64-bit two's complement, like protobuf's int64. */
export function encodeVarint(value: bigint): Uint8Array {
  const bytes = Buffer.allocUnsafe(VARINT_BYTES_MAX);
  return bytes.subarray(0, writeVarint(bytes, 0, value));
}

/** Returns the end of the varint. */
function writeVarint(bytes: Buffer, start: number, value: bigint): number {
  let [at, rest] = [start, BigInt.asUintN(64, value)];
  for (; rest >= SMALL_MAX; rest >>= 7n) {
    bytes[at++] = Number(rest & 0x7fn) | 0x80;
  }
  return writeSmall(bytes, at, Number(rest));
}

function writeSmall(bytes: Buffer, start: number, value: number): number {
  let [at, rest] = [start, value];
  for (; rest >= 0x80; rest >>>= 7) {
    bytes[at++] = (rest & 0x7f) | 0x80;
  }
  bytes[at] = rest;
  return at + 1;
}
