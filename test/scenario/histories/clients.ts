/** Clients that send requests for the same few keys to random members, and record the responses. */

import { clientUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { createRandom, type Random } from '../../../src/playground/demo/random.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import type { Scenario } from '../support/cluster-fixture.ts';
import type { Operation, Request } from './operation.ts';
import { sendRequest } from './send-request.ts';

export const KEYS = ['history/a', 'history/b', 'history/c'];
const CLIENTS = 5;
/**
 * The pause between two operations of a client: short enough for overlaps, long enough to leave CPU for the cluster.
 */
const PACE_MS_MAX = 30;
/** Deletes are rare, because a missing key cannot reveal a lost write. */
const KINDS = ['get', 'get', 'get', 'put', 'put', 'put', 'cas', 'cas', 'cas', 'delete'] as const;

export type Clients = {
  /** Stops the clients and returns all their operations. Safe to call twice. */
  readonly stop: () => Promise<readonly Operation[]>;
  /** Sends one more request as an additional client. Returns undefined if there is no response. */
  readonly ask: (ordinal: number, request: Request) => Promise<Operation | undefined>;
};

/** Starts the clients. They stop when the test ends. */
export function startClients(scenario: Scenario, seed: number): Clients {
  // Read the names once, because clients keep sending requests while the cluster is stopped.
  const { names } = scenario.local().template;
  const history: Operation[] = [];
  const startedAt = process.hrtime.bigint();
  const now = (): number => Number(process.hrtime.bigint() - startedAt);
  const askAs = async (client: number, ordinal: number, request: Request): Promise<Operation | undefined> => {
    const etcd = scenario.clients.of(clientUrlOf(names, ordinal));
    const call = now();
    try {
      const answer = await sendRequest(etcd, request);
      const operation = { ...request, ...answer, client, call, return: now() };
      history.push(operation);
      return operation;
    } catch (error) {
      if (!wasNeverSent(error)) {
        history.push({ ...request, client, call });
      }
      return undefined;
    }
  };
  const stopping = new AbortController();
  const ended = Array.from({ length: CLIENTS }, (_, client) =>
    runClient({
      random: createRandom(seed * CLIENTS + client),
      name: String(client),
      pods: scenario.pods,
      ask: (ordinal, request) => askAs(client, ordinal, request),
      signal: stopping.signal,
    }),
  );
  const stop = async (): Promise<readonly Operation[]> => {
    stopping.abort();
    await Promise.all(ended);
    return history;
  };
  scenario.t.after(stop);
  return { stop, ask: (ordinal, request) => askAs(CLIENTS, ordinal, request) };
}

/** Returns whether gRPC reports that the call had no connection. Any other failed call may have reached a member. */
function wasNeverSent(error: unknown): boolean {
  return error instanceof Error && error.message.includes('No connection established');
}

type Client = {
  readonly random: Random;
  readonly name: string;
  readonly pods: () => readonly number[];
  readonly ask: Clients['ask'];
  readonly signal: AbortSignal;
};

async function runClient({ random, name, pods, ask, signal }: Client): Promise<void> {
  const known = new Map<string, string | null>();
  for (let number = 0; !signal.aborted; number++) {
    const key = KEYS[random.below(KEYS.length)] ?? '';
    const request = drawRequest(random, key, `${name}.${number}`, known.get(key) ?? null);
    const ordinals = pods();
    const operation = await ask(ordinals[random.below(ordinals.length)] ?? 0, request);
    if (operation !== undefined) {
      known.set(key, valueAfter(operation));
    }
    await pause(random.below(PACE_MS_MAX), signal);
  }
}

function drawRequest(random: Random, key: string, value: string, expected: string | null): Request {
  const kind = KINDS[random.below(KINDS.length)] ?? 'get';
  switch (kind) {
    case 'put':
      return { kind, key, value };
    case 'cas':
      return { kind, key, value, expected };
    default:
      return { kind, key };
  }
}

function valueAfter(operation: Operation): string | null {
  const { kind, was = null, done } = operation;
  if (kind === 'put' || (kind === 'cas' && done === true)) {
    return operation.value;
  }
  return kind === 'delete' ? null : was;
}
