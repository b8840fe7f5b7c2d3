import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The parent directory is deleted when the test file's process exits. */
const parent = mkdtempSync(join(tmpdir(), 'quorate-stores-'));
process.once('exit', () => rmSync(parent, { recursive: true, force: true }));

/** Creates an empty temporary directory for a store or for other test files. */
export function aStoreDirectory(): string {
  return mkdtempSync(join(parent, 'store-'));
}
