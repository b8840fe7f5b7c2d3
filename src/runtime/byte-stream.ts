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

/** Passes a stream through unchanged, and shows each chunk to `observe`. */
export async function* observeStream(bytes: ByteStream, observe: (chunk: Uint8Array) => void): ByteStream {
  for await (const chunk of bytes) {
    observe(chunk);
    yield chunk;
  }
}
