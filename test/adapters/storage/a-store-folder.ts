import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** It goes with the process of its test file. */
const parent = mkdtempSync(join(tmpdir(), 'quorate-stores-'));
process.once('exit', () => rmSync(parent, { recursive: true, force: true }));

/** An empty folder for a store, or whatever a test keeps in one. */
export function aStoreFolder(): string {
  return mkdtempSync(join(parent, 'store-'));
}
