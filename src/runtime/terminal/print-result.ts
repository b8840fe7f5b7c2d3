import { dump, load } from 'js-yaml';
import type { OutputFormat } from './output-option.ts';

/** Prints `result` as JSON or YAML, or prints `text`, depending on `format`. */
export function printResult(format: OutputFormat, result: unknown, text: string): void {
  process.stdout.write(resultText(format, result, text));
}

/** Returns what `printResult` prints, including the trailing newline. */
export function resultText(format: OutputFormat, result: unknown, text: string): string {
  if (format === 'text') {
    return text;
  }
  const json = JSON.stringify(result, null, 2);
  return format === 'json' ? `${json}\n` : dump(JSON.parse(json), { lineWidth: -1, noRefs: true });
}

/** Parses one YAML or JSON document. */
export function parseYaml(text: string): unknown {
  return load(text);
}
