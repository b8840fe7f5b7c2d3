import { createInterface } from 'node:readline/promises';
import { CtlError } from '../plugin-error.ts';

/**
 * Asks the user to confirm by typing `word`. The prompt goes to stderr, so that stdout contains only results.
 *
 * @throws CtlError CONFIRMATION_MISSING if stdin is not a terminal, or the answer does not match
 */
export async function confirm(question: string, word: string, signal: AbortSignal): Promise<void> {
  if (process.stdin.isTTY !== true) {
    throw new CtlError(
      'CONFIRMATION_MISSING',
      'cannot ask for confirmation, because stdin is not a terminal. Review the plan above, then run the command again with --yes.',
    );
  }
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await lines.question(`${question} Type ${word} to continue: `, { signal });
    if (answer.trim() !== word) {
      throw new CtlError('CONFIRMATION_MISSING', 'not confirmed; nothing was changed.');
    }
  } finally {
    lines.close();
  }
}
