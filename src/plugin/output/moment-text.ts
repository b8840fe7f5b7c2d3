import { timestampOf } from '../../runtime/timestamp.ts';

/** A moment in digits alone, such as `20260301120000`, for names that sort by time. */
export function momentText(ms: number): string {
  return timestampOf(ms).replaceAll(/\D/g, '');
}
