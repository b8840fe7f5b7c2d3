import type { EtcdGate, GateState } from '../../src/adapters/etcd/startup-gate-interface.ts';

/** A gate without a pipe. The test simulates etcd's requests, and reads the documents that were written. */
export type FakeGate = EtcdGate & {
  readonly ask: (sinceMs?: number) => void;
  /** Simulates that etcd exits while it waits. */
  readonly giveUp: () => void;
  readonly documents: string[];
};

/** Returns an idle gate. */
export function aFakeGate(): FakeGate {
  let state: GateState = { kind: 'idle' };
  const documents: string[] = [];
  return {
    documents,
    ask: (sinceMs = 1_000_000) => {
      state = { kind: 'asked', sinceMs };
    },
    giveUp: () => {
      state = { kind: 'idle' };
    },
    start: async () => undefined,
    state: () => state,
    expectSoon: () => undefined,
    answer: async (document) => {
      if (state.kind !== 'asked') {
        return { kind: 'gone' };
      }
      state = { kind: 'idle' };
      documents.push(document);
      return { kind: 'answered' };
    },
  };
}
