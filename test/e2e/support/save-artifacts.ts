/** Saves the artifacts of a failed test in addition to its logs: objects, Events and the history of the status. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorText } from '../../../src/runtime/error-text.ts';
import { eventLines } from './event-view.ts';
import { createKubectl } from './kubectl.ts';
import type { Testbed, TestNamespace } from './testbed.ts';

/** Secrets are omitted, because they are confidential. */
const KINDS =
  'etcdclusters,etcdbackups,etcdrestores,jobs,statefulsets,pods,persistentvolumeclaims,services,endpointslices,configmaps,poddisruptionbudgets,leases';
/** The time limit for saving all artifacts. */
const SAVE_MS_MAX = 120_000;

/** Writes the artifacts into the directory of the test. If an artifact is unavailable, its file contains the error. */
export async function saveArtifacts(testbed: Testbed): Promise<void> {
  const { folder, operator } = testbed;
  const signal = AbortSignal.timeout(SAVE_MS_MAX);
  const put = async (name: string, content: () => Promise<string>): Promise<void> => {
    const text = await content().catch((error: unknown) => `unavailable: ${errorText(error)}\n`);
    writeFileSync(join(folder, name), text);
  };
  for (const space of testbed.spaces) {
    await saveNamespace(testbed, space, put, signal);
  }
  await put('operator.log', operator.log);
}

type Put = (name: string, content: () => Promise<string>) => Promise<void>;

async function saveNamespace(
  { facts }: Testbed,
  space: TestNamespace,
  put: Put,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, view } = space;
  const kubectl = createKubectl(facts.kubectl, namespace, signal);
  const inSpace = (name: string): string => join(namespace, name);
  await put(inSpace('objects.yaml'), () => kubectl.must(['get', KINDS, '-o', 'yaml']));
  await put(inSpace('describe.txt'), () => kubectl.must(['describe', 'etcdclusters']));
  await put(inSpace('events.txt'), async () => eventLines(view.events()));
  await put(inSpace('history.jsonl'), async () => historyLines(space));
}

/** Returns every observed change except Events, in order and without `managedFields`. */
function historyLines({ view }: TestNamespace): string {
  return view.history
    .filter(({ kind }) => kind !== 'Event')
    .map(({ atMs, kind, name, change, object }) => {
      const at = new Date(atMs).toISOString();
      const { managedFields: _, ...metadata } = object.metadata as typeof object.metadata & {
        managedFields?: unknown;
      };
      return `${JSON.stringify({ at, kind, name, change, metadata, status: object['status'], data: object['data'] })}\n`;
    })
    .join('');
}
