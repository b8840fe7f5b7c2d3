/** A field of a protobuf message. Integers are encoded as varints, and bytes as length-delimited fields. */
export type WrittenField = readonly [number: number, value: bigint | Uint8Array];

const LENGTH_DELIMITED = 2;

/** Encodes a message with these fields, in this order. */
export function encodeMessage(fields: readonly WrittenField[]): Buffer {
  const pieces: Uint8Array[] = [];
  for (const [number, value] of fields) {
    if (typeof value === 'bigint') {
      pieces.push(encodeVarint(BigInt(number << 3)), encodeVarint(value));
    } else {
      const key = encodeVarint(BigInt((number << 3) | LENGTH_DELIMITED));
      pieces.push(key, encodeVarint(BigInt(value.length)), value);
    }
  }
  return Buffer.concat(pieces);
}

/** Encodes a varint. A negative number is encoded as its 64-bit two's complement, like protobuf's int64. */
export function encodeVarint(value: bigint): Uint8Array {
  if (value >= 0n && value < 0x80n) {
    return Uint8Array.of(Number(value));
  }
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, value);
  while (rest >= 0x80n) {
    bytes.push(Number(rest & 0x7fn) | 0x80);
    rest >>= 7n;
  }
  return Uint8Array.from([...bytes, Number(rest)]);
}
