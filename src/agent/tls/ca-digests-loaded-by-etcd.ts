import { readFile } from 'node:fs/promises';
import * as v from 'valibot';
import { writeFileDurably } from '../../adapters/volume/write-file-durably.ts';

/**
 * The digests of the CAs that etcd loaded at its last start. etcd reads CAs only once (3.5–3.7, etcd-io/etcd#11555).
 * The file is stored next to the gate, so it lasts exactly as long as the Pod and survives an agent restart.
 */
export type LoadedCas = { readonly client?: string; readonly peer?: string };

const loadedCasSchema = v.object({ client: v.exactOptional(v.string()), peer: v.exactOptional(v.string()) });

/** Reads the file at `path`. Returns undefined if it is missing or unreadable. */
export async function readLoadedCas(path: string, signal: AbortSignal): Promise<LoadedCas | undefined> {
  try {
    const parsed = v.safeParse(
      loadedCasSchema,
      JSON.parse(await readFile(path, { encoding: 'utf8', signal })),
    );
    return parsed.success ? parsed.output : undefined;
  } catch {
    return undefined;
  }
}

/** @throws Error if the file cannot be written */
export async function writeLoadedCas(path: string, loadedCas: LoadedCas): Promise<void> {
  await writeFileDurably(path, `${JSON.stringify(loadedCas)}\n`);
}
