/** Renders `values.yaml` and the table of values in the chart's README from the schema. */
import { stringify } from 'yaml';
import { type ChartEntry, flattenValues } from './values-schema.ts';

const LINE_CHARS_MAX = 110;

/** Returns `values.yaml`, which has the default of each value below a comment with its description. */
export function renderValuesFile(entries: readonly ChartEntry[], source = 'values.schema.json'): string {
  const header = `# Generated from ${source} by \`make manifests\`; do not edit.\n`;
  return `${header}\n${entries.map((entry) => renderEntry(entry, '')).join('\n')}`;
}

/** Returns a Markdown table with a row for each value. */
export function renderValuesTable(entries: readonly ChartEntry[]): string {
  const rows = flattenValues(entries).map(
    ({ path, description, default: value }) =>
      `| \`${path.join('.')}\` | \`${JSON.stringify(value)}\` | ${description.replaceAll('|', '\\|')} |`,
  );
  return ['| Value | Default | Description |', '| --- | --- | --- |', ...rows, ''].join('\n');
}

function renderEntry(entry: ChartEntry, indent: string): string {
  const name = entry.path.at(-1) ?? '';
  const comment = renderComment(entry.description, indent);
  if ('entries' in entry) {
    const inner = entry.entries.map((each) => renderEntry(each, `${indent}  `));
    return `${comment}${indent}${name}:\n${inner.join('')}`;
  }
  const text = stringify({ [name]: entry.default }, { lineWidth: 0, compat: 'yaml-1.1' });
  return `${comment}${text.replaceAll(/^(?=.)/gm, indent)}`;
}

function renderComment(text: string, indent: string): string {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    const longer = `${last} ${word}`;
    if (last === undefined || longer.length > LINE_CHARS_MAX) {
      lines.push(`${indent}# ${word}`);
    } else {
      lines[lines.length - 1] = longer;
    }
  }
  return `${lines.join('\n')}\n`;
}
