/** Saves the logs of all containers while they run, because the logs of a deleted Pod are unavailable. */
import { createWriteStream, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pause } from '../../../src/runtime/abort-signals.ts';
import type { ClusterAccess } from './cluster-access.ts';
import type { NamespaceView } from './namespace-view.ts';
import type { ContainerView } from './pod-view.ts';

export type ContainerLogs = {
  /** Returns the JSON lines of all containers with this name, from every Pod and restart. Other lines are omitted. */
  readonly lines: (container: string) => readonly LogLine[];
};

export type LogLine = {
  /** The name of the log file, such as `demo-0.agent.2.log`. */
  readonly file: string;
  readonly line: Readonly<Record<string, unknown>>;
};

type LogParts = {
  readonly access: ClusterAccess;
  readonly view: NamespaceView;
  readonly folder: string;
  readonly signal: AbortSignal;
};

/** The delay before a retry. An API server that interrupts a log stream may be restarting. */
const RETRY_MS = 1_000;
const TRIES_MAX = 30;

/** Streams the log of each container that starts into `folder`, until `signal` aborts. */
export function followLogs(parts: LogParts): ContainerLogs {
  const { view, folder } = parts;
  mkdirSync(folder, { recursive: true });
  const instances = new Map<string, Set<string>>();
  const followNewContainers = (): void => {
    for (const pod of view.pods()) {
      for (const container of pod.containers.filter(({ state }) => state === 'running')) {
        const key = `${pod.name}.${container.name}`;
        const known = instances.get(key) ?? new Set();
        instances.set(key, known);
        if (!known.has(container.id)) {
          known.add(container.id);
          const path = (suffix: string): string => join(folder, `${key}.${known.size}${suffix}.log`);
          void follow(parts, pod.name, container, path(''));
          if (container.restarts > 0) {
            // The previous instance may have been too short-lived to be streamed.
            void copyPrevious(parts, pod.name, container.name, path('-previous'));
          }
        }
      }
    }
  };
  view.onSeen(followNewContainers);
  followNewContainers();
  return {
    lines: (container) =>
      readdirSync(folder)
        .filter((file) => file.split('.').at(-3) === container)
        .toSorted()
        .flatMap((file) => linesOf(file, readFileSync(join(folder, file), 'utf8'))),
  };
}

/** Streams one log to `path`. Never rejects, because an unavailable log must not fail a test. */
async function follow(parts: LogParts, pod: string, container: ContainerView, path: string): Promise<void> {
  const { access, view, signal } = parts;
  const place = { namespace: view.namespace, pod, container: container.name };
  const isRunning = (): boolean =>
    view.pod(pod)?.containers.some(({ id, state }) => id === container.id && state === 'running') === true;
  for (let attempt = 0; attempt < TRIES_MAX && !signal.aborted; attempt++) {
    const chunks = await access.followLog(place, signal);
    if (chunks !== undefined) {
      // Each attempt rewrites the file from the start, so that no line is missing or duplicated.
      await copy(chunks, path);
    }
    if (!isRunning()) {
      return;
    }
    await pause(RETRY_MS, signal);
  }
}

async function copyPrevious(
  { access, view, signal }: LogParts,
  pod: string,
  container: string,
  path: string,
): Promise<void> {
  const place = { namespace: view.namespace, pod, container, previous: true };
  const chunks = await access.followLog(place, signal);
  if (chunks !== undefined) {
    await copy(chunks, path);
  }
}

async function copy(chunks: AsyncIterable<Uint8Array>, path: string): Promise<void> {
  // A container can start while the folder of a finished test is being removed.
  const file = createWriteStream(path).on('error', () => undefined);
  try {
    for await (const chunk of chunks) {
      file.write(chunk);
    }
  } catch {
    // The connection broke, or the test is over.
  } finally {
    file.end();
  }
}

function linesOf(file: string, text: string): readonly LogLine[] {
  return text.split('\n').flatMap((each) => {
    try {
      const line: unknown = JSON.parse(each);
      return typeof line === 'object' && line !== null ? [{ file, line: { ...line } }] : [];
    } catch {
      return [];
    }
  });
}
