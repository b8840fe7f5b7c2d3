import type { ByteStream } from './byte-stream.ts';

type StreamPart = {
  /** Valid only until the next part is requested, because the buffer is reused. */
  readonly bytes: Buffer;
  readonly index: number;
  readonly isLast: boolean;
};

/**
 * Splits a stream into parts of the requested sizes. The last part has the remainder, and is empty only if the stream
 * is empty.
 */
export async function* splitStreamIntoParts(
  stream: ByteStream,
  sizeOf: (index: number) => number,
): AsyncGenerator<StreamPart, void, undefined> {
  let index = 0;
  let buffer = Buffer.allocUnsafe(sizeOf(index));
  let filled = 0;
  for await (const chunk of stream) {
    let offset = 0;
    while (offset < chunk.length) {
      // A full part is held until another byte arrives, because only then is it known not to be the last.
      if (filled === buffer.length) {
        yield { bytes: buffer, index, isLast: false };
        index += 1;
        filled = 0;
        buffer = buffer.length === sizeOf(index) ? buffer : Buffer.allocUnsafe(sizeOf(index));
      }
      const part = chunk.subarray(offset, offset + buffer.length - filled);
      buffer.set(part, filled);
      filled += part.length;
      offset += part.length;
    }
  }
  yield { bytes: buffer.subarray(0, filled), index, isLast: true };
}
