import { pino } from 'pino';
import type { Logger } from '../../src/runtime/logger.ts';

/** A logger that collects its parsed lines instead of writing them. */
export type CapturedLog = { readonly logger: Logger; readonly lines: Record<string, unknown>[] };

/** Captures all lines of level `debug` and above. */
export function captureLog(): CapturedLog {
  const lines: Record<string, unknown>[] = [];
  const logger = pino(
    { level: 'debug', base: null, timestamp: false, formatters: { level: (level) => ({ level }) } },
    { write: (line) => void lines.push(JSON.parse(line)) },
  );
  return { logger, lines };
}
