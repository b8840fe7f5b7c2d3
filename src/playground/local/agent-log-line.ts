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
