/** Where somebody who is on call types: `kubectl` and `kubectl etcd` of this checkout, for the cluster of this run. */
import assert from 'node:assert/strict';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ground } from './ground.ts';
import { createKubectl } from './kubectl.ts';

/** Bundled with the image. */
const PLUGIN = join(import.meta.dirname, '..', '..', '..', 'dist', 'bin', 'kubectl-etcd.cjs');
/** A recovery is followed to its end. */
const COMMAND_MS_MAX = 5 * 60_000;

/** kubectl finds a plugin only where no flag stands before its name, and ours may be called with some. */
const KUBECTL = `#!/bin/sh
if [ "$1" = etcd ]; then
  shift
  exec '${process.execPath}' '${PLUGIN}' "$@"
fi
`;

export type Terminal = {
  /** The first line that `kubectl etcd why` prints. */
  readonly why: (namespace: string, cluster: string) => Promise<string>;
  /** Runs a command as typed; `answer` is for what it asks. Gives what it showed. @throws Error when it fails */
  readonly type: (command: string, answer?: string) => Promise<string>;
};

/** `folder`: gets the program that is called `kubectl` there. */
export function openTerminal({ facts, signal }: Ground, folder: string): Terminal {
  const program = join(folder, 'kubectl');
  writeFileSync(program, `${KUBECTL}exec ${facts.kubectl} "$@"\n`);
  chmodSync(program, 0o755);
  const kubectl = createKubectl(program, undefined, signal);
  const shell = createKubectl('/bin/sh', undefined, signal);
  return {
    why: async (namespace, cluster) => {
      const { stdout, stderr } = await kubectl.run(['etcd', '-n', namespace, 'why', cluster]);
      const [first = ''] = stdout.split('\n');
      assert.notEqual(first, '', stderr);
      return first;
    },
    type: async (command, answer = '') => {
      // `script` gives it a terminal, without which nobody is asked.
      const words = ['-c', 'PATH="$1:$PATH" exec script -qec "$2" /dev/null', 'sh', folder, command];
      const { code, stdout } = await shell.run(words, { input: `${answer}\n`, timeoutMs: COMMAND_MS_MAX });
      assert.equal(code, 0, `${command}: ${stdout}`);
      return stdout;
    },
  };
}
