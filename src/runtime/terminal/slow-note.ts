import { type ProgressStream, waitLine } from './wait-line.ts';

/** What is over sooner needs no word. */
const SLOW_MS = 1_000;

/** Does `work`, and says on `stream` what is being done if that takes longer than a second. */
export async function noteIfSlow<T>(
  text: string,
  work: () => Promise<T>,
  stream: ProgressStream = process.stderr,
): Promise<T> {
  const line = waitLine(stream);
  const timer = setTimeout(() => line.show(`${text} …`), SLOW_MS);
  try {
    return await work();
  } finally {
    clearTimeout(timer);
    line.end();
  }
}
