/** Runs the `sh` blocks of a page of the manual as written. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { openTerminal } from './terminal.ts';
import type { Testbed } from './testbed.ts';

/** A `sh` block, and the `text` block directly after it, if there is one. */
const STEP = /^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```\n)?/gms;

type Step = {
  readonly commands: string;
  /** The lines of output that the page shows. */
  readonly expected: readonly string[];
};

type Section = { readonly heading: string; readonly steps: readonly Step[] };

/** Runs the section with this heading. Returns the lines of output. */
type RunSection = (
  heading: string,
  variables?: Readonly<Record<string, string>>,
) => Promise<readonly string[]>;

/**
 * `path` is relative to `docs/`. `unrun` returns the headings of the sections that have not run. Every section runs in a
 * new shell, so `setup` names the section that sets variables for the others.
 */
export function openPage(
  testbed: Testbed,
  path: string,
  setup?: string,
): { readonly run: RunSection; readonly unrun: () => readonly string[] } {
  const sections = parseSections(
    readFileSync(join(import.meta.dirname, '..', '..', '..', 'docs', path), 'utf8'),
  );
  const runSteps = createStepRunner(testbed);
  const done = new Set<string>();
  const prelude = sections.find(({ heading }) => heading === setup)?.steps[0]?.commands ?? '';
  assert.ok(setup === undefined || prelude !== '', `${path} has no section "${setup}" with commands`);
  return {
    run: (heading, variables = {}) => {
      const section = sections.find((each) => each.heading === heading);
      assert.ok(section !== undefined, `${path} has no section "${heading}" with commands`);
      done.add(heading);
      const assignments = Object.entries(variables)
        .map(([name, value]) => `${name}='${value}'\n`)
        .join('');
      return runSteps(
        section.steps.map((step) => ({ ...step, commands: assignments + prelude + step.commands })),
      );
    },
    unrun: () => sections.map(({ heading }) => heading).filter((heading) => !done.has(heading)),
  };
}

/** Runs shell commands in the namespace of the test, and returns their output. */
export async function runCommands(testbed: Testbed, commands: string): Promise<string> {
  return (await createStepRunner(testbed)([{ commands, expected: [] }])).join('\n');
}

/** Returns the sections that have commands, in order. */
function parseSections(page: string): Section[] {
  return page
    .split(/^## /m)
    .map((text) => ({
      heading: text.slice(0, text.indexOf('\n')),
      steps: [...text.matchAll(STEP)].map(([, commands = '', output = '']) => ({
        commands,
        expected: splitLines(output),
      })),
    }))
    .filter(({ steps }) => steps.length > 0);
}

/** Returns a function that runs each step in a shell, checks the documented output, and returns all lines of output. */
function createStepRunner(ground: Testbed): (steps: readonly Step[]) => Promise<readonly string[]> {
  // The terminal puts its own `kubectl` wrapper first on the PATH, so the wrapper needs the full path of the real binary.
  const lookup = ['-c', 'command -v "$1"', 'sh', ground.facts.kubectl];
  const kubectl = execFileSync('/bin/sh', lookup, { encoding: 'utf8' }).trim();
  const terminal = openTerminal({ ...ground, facts: { ...ground.facts, kubectl } }, ground.folder);
  const preamble = shellPreamble(ground.space.namespace);
  return async (steps) => {
    const output: string[] = [];
    for (const { commands, expected } of steps) {
      const lines = splitLines(
        await terminal.type(
          `cd '${ground.folder}' && bash -c '${(preamble + commands).replaceAll("'", `'\\''`)}'`,
        ),
      );
      // Other lines are allowed, such as progress messages and warnings.
      const documented = lines.filter((line) => expected.includes(line));
      assert.deepEqual(documented, expected, `${commands}printed:\n${lines.join('\n')}`);
      output.push(...lines);
    }
    return output;
  };
}

/** Returns shell code that exits at the first failed command, and makes `namespace` the default for kubectl. */
function shellPreamble(namespace: string): string {
  return `set -e
exec </dev/null
kubectl() {
  if [ "$1" = etcd ]; then
    shift
    command kubectl etcd --namespace=${namespace} "$@"
  else
    command kubectl --namespace=${namespace} "$@"
  fi
}
helm() { "$HELM" --namespace=${namespace} "$@"; }
`;
}

/** Returns the non-empty lines of terminal output, without colors. A carriage return also ends a line. */
function splitLines(text: string): readonly string[] {
  return stripVTControlCharacters(text)
    .split(/[\r\n]/)
    .filter((line) => line !== '');
}
