/** Runs tests that need their own network or DNS configuration in Linux namespaces, which requires root. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';

/** The reason to skip tests that need namespaces, or false if they can run. */
export const NO_NAMESPACES: string | false =
  process.getuid?.() === 0 ? false : 'creating namespaces requires root';

type Namespaces = {
  /** Options for `unshare`, such as `--mount`. */
  readonly kinds: readonly string[];
  /** An `sh` script that runs before the tests, with `arguments` as `$1`, `$2` and so on. */
  readonly setUp: string;
  readonly arguments: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
};

/** Runs the tests of `file` again in new namespaces. Fails if the setup or any test fails, or if a test is skipped. */
export async function runInNamespaces(t: TestContext, file: string, namespaces: Namespaces): Promise<void> {
  const { kinds, setUp, arguments: setUpArguments, environment: added } = namespaces;
  const { NODE_TEST_CONTEXT: _context, ...environment } = process.env;
  const script = `set -e\n${setUp}\nexec "$NODE" --test --test-reporter=spec "$FILE"`;
  const child = spawn('unshare', [...kinds, 'sh', '-c', script, 'sh', ...setUpArguments], {
    env: { ...environment, ...added, NODE: process.execPath, FILE: file },
    stdio: ['ignore', 'pipe', 'pipe'],
    signal: t.signal,
  });
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]);
  for (const line of stdout.split('\n').filter((each) => /^[✔✖﹣]/.test(each))) {
    t.diagnostic(line);
  }
  assert.equal(code, 0, `${stdout}\n${stderr}`);
  assert.match(stdout, /^ℹ skipped 0$/m);
}
