import { errorText } from '../error-text.ts';
import { EXIT } from './exit-code.ts';

/** Handles an error that no command caught: prints one line and sets a failing exit code. */
export function failWith(error: unknown): void {
  process.stderr.write(`quorate: ${errorText(error)}\n`);
  process.exitCode = EXIT.failure;
}
