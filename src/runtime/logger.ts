import { destination, type Logger, pino } from 'pino';
import type { LogLevel } from './log-level.ts';

export type { Logger };

/** The part of a logger that most code needs. */
export type Log = Pick<Logger, 'info' | 'warn' | 'error'>;

/**
 * Creates a logger that writes JSON lines to stdout synchronously. An agent can be killed at any time, and its last
 * line is the most important.
 */
export function createLogger(level: LogLevel, bindings: Readonly<Record<string, unknown>>): Logger {
  return pino(
    { level, base: bindings, timestamp: pino.stdTimeFunctions.isoTime },
    destination({ dest: 1, sync: true }),
  );
}
