/** Reads the log that an agent writes to stdout. */

import { StringDecoder } from 'node:string_decoder';
import * as v from 'valibot';

/** One line of an agent's log, as the JSON object that pino wrote. */
export type AgentLine = Readonly<Record<string, unknown>>;

const lineSchema = v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.unknown()));

/** Parses a log line. Returns undefined if the line is not a JSON object, for example a line of a stack trace. */
export function parseAgentLine(line: string): AgentLine | undefined {
  if (!line.startsWith('{')) {
    return undefined;
  }
  const parsed = v.safeParse(lineSchema, line);
  return parsed.success ? parsed.output : undefined;
}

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
