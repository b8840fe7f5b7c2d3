/** A stream of bytes that is read once, from start to end, at the pace of its consumer. */
export type ByteStream = AsyncIterable<Uint8Array>;

/** The size and checksum of a stream's contents. */
export type StreamDigest = {
  readonly bytes: number;
  /** In hexadecimal. */
  readonly sha256: string;
};

export async function* streamOf(chunks: readonly Uint8Array[]): ByteStream {
  yield* chunks;
}
