/** Splits a stream of bytes into lines. A character that spans two chunks is reassembled. */
type LineSplitter = {
  /** Returns the lines that this chunk completes, without newlines, or `too-long` if a line exceeds the limit. */
  push(chunk: Uint8Array): readonly string[] | 'too-long';
  /** Returns whether an incomplete line is buffered. */
  isInsideLine(): boolean;
};

const LINE_FEED = 0x0a;

/** Creates a splitter for lines of up to `bytesMax` bytes. It never buffers more than that plus one chunk. */
export function createLineSplitter(bytesMax: number): LineSplitter {
  let buffered: Uint8Array[] = [];
  let bufferedBytes = 0;
  return {
    isInsideLine: () => bufferedBytes > 0,
    push: (chunk) => {
      const lines: string[] = [];
      let from = 0;
      for (let at = chunk.indexOf(LINE_FEED); at !== -1; at = chunk.indexOf(LINE_FEED, from)) {
        if (bufferedBytes + at - from > bytesMax) {
          return 'too-long';
        }
        lines.push(Buffer.concat([...buffered, chunk.subarray(from, at)]).toString('utf8'));
        buffered = [];
        bufferedBytes = 0;
        from = at + 1;
      }
      if (from < chunk.length) {
        buffered.push(chunk.subarray(from));
        bufferedBytes += chunk.length - from;
      }
      return bufferedBytes > bytesMax ? 'too-long' : lines;
    },
  };
}
