/** Waits for an object of any kind, including the kinds that the namespace view does not follow. */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { signalWithTimeout } from '../../../src/runtime/abort-signals.ts';
import { WAIT_TIMEOUT_MS } from './namespace-view.ts';
import type { Testbed } from './testbed.ts';

type ObjectWait<T> = {
  readonly kind: string;
  readonly name: string;
  /** The awaited state, for the error message. */
  readonly what: string;
  /** Receives the object after each change. */
  readonly check: (object: unknown) => T | undefined | false;
  readonly timeoutMs?: number;
};

/** Resolves with the first result of `check` that is neither undefined nor false. The object may be created later. */
export async function untilObject<T>(
  { facts, space, signal }: Testbed,
  { kind, name, what, check, timeoutMs = WAIT_TIMEOUT_MS }: ObjectWait<T>,
): Promise<T> {
  const selection = [`--namespace=${space.namespace}`, `--field-selector=metadata.name=${name}`];
  const child = spawn(facts.kubectl, ['get', kind, ...selection, '--watch', '--output=jsonpath={@}{"\\n"}'], {
    stdio: ['ignore', 'pipe', 'pipe'],
    signal: signalWithTimeout(signal, timeoutMs),
  });
  let why = '';
  child.stderr.on('data', (chunk) => (why += chunk));
  child.on('error', (error) => (why += error.name === 'AbortError' ? 'timed out' : error.message));
  let status: unknown;
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      const object = JSON.parse(line);
      const result = check(object);
      if (result !== undefined && result !== false) {
        return result;
      }
      status = object.status;
    }
  } finally {
    child.kill();
  }
  const last = status === undefined ? '' : `\nLast status: ${JSON.stringify(status)}`;
  throw new Error(`failed to wait until ${what}: ${why}${last}`);
}
