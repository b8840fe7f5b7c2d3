/** Runs commands as a user would type them, with the `kubectl etcd` plugin of this checkout. */

import assert from 'node:assert/strict';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Explanation } from '../../../src/plugin/diagnose/explain-cluster-problems.ts';
import type { Cause } from '../../../src/resources/diagnosis/look-up-problem-advice.ts';
import { createKubectl } from './kubectl.ts';
import type { Testbed } from './testbed.ts';

/** The plugin is bundled together with the image. */
export const PLUGIN = join(import.meta.dirname, '..', '..', '..', 'dist', 'bin', 'kubectl-etcd.cjs');
/** Long enough for a command that waits for a recovery to finish. */
const COMMAND_MS_MAX = 5 * 60_000;

/**
 * A wrapper for kubectl. kubectl finds a plugin only if no flag precedes its name, and the kubectl of the run may add
 * flags.
 */
const wrapperOf = (plugin: string | undefined): string => `#!/bin/sh
if [ "$1" = etcd ]; then
  shift
  exec ${plugin === undefined ? `'${process.execPath}' '${PLUGIN}'` : `'${plugin}'`} "$@"
fi
`;

type FirstProblem = {
  /** The first line of the text output. */
  readonly line: string;
  /** The indented line below it, or an empty string if the first line says everything. */
  readonly details: string;
  /** The `diagnosis` of the first problem in the JSON output, or undefined if there is no problem. */
  readonly diagnosis: Cause | undefined;
};

export type Terminal = {
  /** Runs `kubectl etcd why`, and returns its first line and the diagnosis of that problem. */
  readonly why: (namespace: string, cluster: string) => Promise<FirstProblem>;
  /**
   * Runs a command as written and returns its output. `answer` is the input for its prompt.
   * @throws Error if the exit code is not 0
   */
  readonly type: (command: string, answer?: string) => Promise<string>;
};

/** Returns a terminal. The `kubectl` wrapper is written to `folder`. */
export function openTerminal({ facts, signal, plugin }: Testbed, folder: string): Terminal {
  const program = join(folder, 'kubectl');
  // The original PATH keeps the wrapper from finding itself.
  writeFileSync(program, `${wrapperOf(plugin)}PATH='${process.env['PATH']}' exec ${facts.kubectl} "$@"\n`);
  chmodSync(program, 0o755);
  const kubectl = createKubectl(program, undefined, signal);
  const shell = createKubectl('/bin/sh', undefined, signal);
  return {
    why: async (namespace, cluster) => {
      const args = ['etcd', '-n', namespace, 'why', cluster];
      // Both commands run at the same time, so that they see the same state.
      const [text, json] = await Promise.all([kubectl.run(args), kubectl.run([...args, '-o', 'json'])]);
      const [line = '', second = ''] = text.stdout.split('\n');
      assert.notEqual(line, '', text.stderr);
      assert.notEqual(json.stdout, '', json.stderr);
      const { troubles }: Explanation = JSON.parse(json.stdout);
      return { line, details: second.startsWith('  ') ? second : '', diagnosis: troubles[0]?.diagnosis };
    },
    type: async (command, answer = '') => {
      // `script` provides a TTY, without which the plugin does not prompt.
      const words = ['-c', 'PATH="$1:$PATH" exec script -qec "$2" /dev/null', 'sh', folder, command];
      const { code, stdout } = await shell.run(words, { input: `${answer}\n`, timeoutMs: COMMAND_MS_MAX });
      assert.equal(code, 0, `${command}: ${stdout}`);
      return stdout;
    },
  };
}
