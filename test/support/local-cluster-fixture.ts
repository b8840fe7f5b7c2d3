/** Local clusters for tests: real processes with a fake agent, in a temporary directory. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { AgentLine } from '../../src/playground/local/agent-log.ts';
import type { LocalClusterEvent } from '../../src/playground/local/cluster-event.ts';
import {
  type LocalCluster,
  type LocalClusterOptions,
  startLocalCluster,
} from '../../src/playground/local/local-cluster.ts';

/** The timeout of every wait. It only turns a hang into a failure. */
const WAIT_TIMEOUT_MS = 20_000;

/** A script that reads its configuration as etcd does, and then runs until it is terminated. */
export const FAKE_ETCD = '#!/bin/sh\ncat "$(echo "$1" | cut -d= -f2)" >/dev/null\nexec sleep 600\n';

export function temporaryFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-local-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Writes an executable file, and returns its path. */
export function script(t: TestContext, text: string): string {
  const path = join(temporaryFolder(t), 'program');
  writeFileSync(path, text);
  chmodSync(path, 0o755);
  return path;
}

/** The events and log lines so far, and a way to wait for more. */
export type Journal = {
  readonly events: readonly LocalClusterEvent[];
  readonly lines: readonly { readonly ordinal: number; readonly line: AgentLine }[];
  /** Resolves when `condition` is true. The condition is checked after each event and log line. */
  readonly until: (condition: () => boolean) => Promise<void>;
};

export type ObservedCluster = { readonly cluster: LocalCluster; readonly journal: Journal };

export const FAKE_AGENT = join(import.meta.dirname, 'fake-agent.ts');

/** Starts a cluster of fake agents and, by default, fake etcd processes. It stops after the test. */
export async function aLocalCluster(
  t: TestContext,
  options: Partial<LocalClusterOptions> & { readonly etcdPath?: string } = {},
): Promise<ObservedCluster> {
  const events: LocalClusterEvent[] = [];
  const lines: { ordinal: number; line: AgentLine }[] = [];
  const waiting = new Set<() => void>();
  const checkWaiters = (): void => {
    for (const check of waiting) {
      check();
    }
  };
  const { etcdPath = script(t, FAKE_ETCD), ...rest } = options;
  const folder = options.folder ?? temporaryFolder(t);
  const cluster = await startLocalCluster(
    {
      // One member is enough, unless the directory may already contain a cluster with its own size.
      ...(options.folder === undefined ? { size: 1 } : {}),
      keep: true,
      agentEntry: [FAKE_AGENT],
      onEvent: (event) => {
        events.push(event);
        checkWaiters();
      },
      onAgentLine: (ordinal, line) => {
        lines.push({ ordinal, line });
        checkWaiters();
      },
      ...rest,
      folder,
    },
    { findEtcd: () => Promise.resolve(etcdPath), environment: process.env },
    t.signal,
  );
  // Remove the directory again, because its own cleanup runs before the cluster stops.
  t.after(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  const until = (condition: () => boolean): Promise<void> => waitFor(condition, waiting);
  return { cluster, journal: { events, lines, until } };
}

/** Returns whether the agent of `ordinal` has logged this `msg` at least `times` times. */
export function hasLoggedMessage(journal: Journal, ordinal: number, msg: string, times = 1): boolean {
  return journal.lines.filter((each) => each.ordinal === ordinal && each.line['msg'] === msg).length >= times;
}

function waitFor(condition: () => boolean, waiting: Set<() => void>): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const tooLong = setTimeout(
    () => reject(new Error(`timed out after ${WAIT_TIMEOUT_MS} ms waiting for: ${condition}`)),
    WAIT_TIMEOUT_MS,
  );
  const check = (): void => {
    if (condition()) {
      resolve();
    }
  };
  waiting.add(check);
  check();
  return promise.finally(() => {
    clearTimeout(tooLong);
    waiting.delete(check);
  });
}
