import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { NamedPipeGate } from '../../src/adapters/etcd/named-pipe-startup-gate.ts';
import type { GateState } from '../../src/adapters/etcd/startup-gate-interface.ts';

/** A gate in its own directory, with helpers to observe it. */
export type GateUnderTest = {
  readonly gate: NamedPipeGate;
  readonly path: string;
  readonly directory: string;
  readonly warnings: readonly string[];
  /** Returns how often a starting etcd has requested its configuration. */
  asks(): number;
  /** Resolves when etcd has requested its configuration `count` times. */
  untilAsks(count: number): Promise<void>;
  /** Resolves when the gate is in a state of `kind`. */
  until<K extends GateState['kind']>(kind: K): Promise<Extract<GateState, { kind: K }>>;
};

/** Creates a gate that is removed after the test. The caller must `start` it with the test's signal. */
export async function aGate(context: TestContext, etcdMinor: number): Promise<GateUnderTest> {
  const directory = await mkdtemp(join(tmpdir(), 'gate-'));
  // A terminating mkfifo can still create the spare pipe while the directory is being removed, so retry.
  context.after(() => rm(directory, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 }));
  const path = join(directory, 'etcd.yaml');
  const warnings: string[] = [];
  const changes = new EventTarget();
  let asks = 0;
  const gate = new NamedPipeGate({
    path,
    etcdMinor,
    nowMs: () => performance.now(),
    onChange: () => {
      asks += gate.state().kind === 'asked' ? 1 : 0;
      changes.dispatchEvent(new Event('change'));
    },
    onWarning: (message) => warnings.push(message),
  });
  const change = (): Promise<unknown> =>
    new Promise((next) => changes.addEventListener('change', next, { once: true }));
  const untilAsks = async (count: number): Promise<void> => {
    while (asks < count) {
      await change();
    }
  };
  async function until<K extends GateState['kind']>(kind: K): Promise<Extract<GateState, { kind: K }>> {
    for (;;) {
      const state = gate.state();
      if (isOf(state, kind)) {
        return state;
      }
      await change();
    }
  }
  return { gate, path, directory, warnings, asks: () => asks, untilAsks, until };
}

function isOf<K extends GateState['kind']>(
  state: GateState,
  kind: K,
): state is Extract<GateState, { kind: K }> {
  return state.kind === kind;
}
