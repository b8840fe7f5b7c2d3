import { StringDecoder } from 'node:string_decoder';

/** A longer line is passed on in pieces, so that a log cannot exhaust memory. */
export const LINE_CHARS_MAX = 256 * 1024;

/** Splits a byte stream into lines, without the newlines. An unterminated last line stays in the buffer. */
export function splitLines(onLine: (line: string) => void): (chunk: Buffer) => void {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  return (chunk) => {
    const lines = (rest + decoder.write(chunk)).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      onLine(line);
    }
    if (rest.length > LINE_CHARS_MAX) {
      onLine(rest);
      rest = '';
    }
  };
}
