import type { ByteStream } from './byte-stream.ts';

export type Piece = {
  /** Good until the next piece is asked for: the memory is used again. */
  readonly bytes: Buffer;
  readonly index: number;
  readonly isLast: boolean;
};

/** Cuts a stream into pieces of the sizes asked for; the last one has what is left, and may be empty only if it is the first. */
export async function* piecesOf(
  stream: ByteStream,
  sizeOf: (index: number) => number,
): AsyncGenerator<Piece, void, undefined> {
  let index = 0;
  let piece = Buffer.allocUnsafe(sizeOf(index));
  let filled = 0;
  for await (const chunk of stream) {
    let taken = 0;
    while (taken < chunk.length) {
      // A full piece waits for another byte: only then it is known not to be the last.
      if (filled === piece.length) {
        yield { bytes: piece, index, isLast: false };
        index += 1;
        filled = 0;
        piece = piece.length === sizeOf(index) ? piece : Buffer.allocUnsafe(sizeOf(index));
      }
      const part = chunk.subarray(taken, taken + piece.length - filled);
      piece.set(part, filled);
      filled += part.length;
      taken += part.length;
    }
  }
  yield { bytes: piece.subarray(0, filled), index, isLast: true };
}
