import { createProgressLine, type ProgressStream } from './progress-line.ts';

/** Faster work needs no progress message. */
const SLOW_MS = 1_000;

/** Runs `work`, and shows `text` on `stream` if the work takes longer than a second. */
export async function showProgressIfSlow<T>(
  text: string,
  work: () => Promise<T>,
  stream: ProgressStream = process.stderr,
): Promise<T> {
  const line = createProgressLine(stream);
  const timer = setTimeout(() => line.show(`${text} …`), SLOW_MS);
  try {
    return await work();
  } finally {
    clearTimeout(timer);
    line.end();
  }
}
