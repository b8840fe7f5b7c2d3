import { createInterface } from 'node:readline/promises';
import { CtlError } from '../ctl-error.ts';

/**
 * Asks for a word that nobody types by accident. What is asked is no data, so it goes to stderr.
 *
 * @throws CtlError CONFIRMATION_MISSING where nobody can be asked, or the answer is another
 */
export async function confirm(question: string, word: string, signal: AbortSignal): Promise<void> {
  if (process.stdin.isTTY !== true) {
    throw new CtlError('CONFIRMATION_MISSING', `nobody can be asked here: look at the above, and say --yes.`);
  }
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await lines.question(`${question} Type ${word} to go on: `, { signal });
    if (answer.trim() !== word) {
      throw new CtlError('CONFIRMATION_MISSING', 'nothing was changed.');
    }
  } finally {
    lines.close();
  }
}
