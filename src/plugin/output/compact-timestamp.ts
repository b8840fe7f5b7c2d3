import { timestampOf } from '../../runtime/timestamp.ts';

/** Formats a time as digits only, such as `20260301120000`, for names that sort by time. */
export function compactTimestampOf(ms: number): string {
  return timestampOf(ms).replaceAll(/\D/g, '');
}
