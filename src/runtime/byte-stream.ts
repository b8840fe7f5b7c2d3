/** Bytes on their way: read once, from the beginning to the end, as fast as whoever reads them. */
export type ByteStream = AsyncIterable<Uint8Array>;

/** What went by in a stream. */
export type StreamFacts = {
  readonly bytes: number;
  /** In hexadecimal. */
  readonly sha256: string;
};
