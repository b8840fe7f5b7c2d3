import { dump } from 'js-yaml';
import type { OutputFormat } from './output-option.ts';

/** Prints a result in the format asked for: as an object for programs, or `text` for people. */
export function printResult(format: OutputFormat, result: unknown, text: string): void {
  process.stdout.write(resultText(format, result, text));
}

/** The same as a text, which ends with a newline. */
export function resultText(format: OutputFormat, result: unknown, text: string): string {
  if (format === 'text') {
    return text;
  }
  const json = JSON.stringify(result, null, 2);
  return format === 'json' ? `${json}\n` : dump(JSON.parse(json), { lineWidth: -1, noRefs: true });
}
