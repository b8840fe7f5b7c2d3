import { Option } from 'commander';

export type OutputFormat = 'text' | 'json' | 'yaml';

/** Returns the `-o, --output` option, which selects the format of stdout. */
export function outputOption(): Option {
  return new Option('-o, --output <format>', 'output format')
    .choices(['text', 'json', 'yaml'] satisfies OutputFormat[])
    .default('text');
}
