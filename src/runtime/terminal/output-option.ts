import { Option } from 'commander';

export type OutputFormat = 'text' | 'json' | 'yaml';

/** `-o, --output`: what a command prints on stdout. */
export function outputOption(): Option {
  return new Option('-o, --output <format>', 'what to print on stdout')
    .choices(['text', 'json', 'yaml'] satisfies OutputFormat[])
    .default('text');
}
