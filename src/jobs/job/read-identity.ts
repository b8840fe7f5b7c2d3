import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TLS_FILES } from '../../adapters/pki/tls-folder.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';

/** What agents show one another, which a Job that serves them shows, too. */
export async function readIdentity(folder: string): Promise<TlsMaterial> {
  const [certificate = '', key = '', ca = ''] = await Promise.all(
    [TLS_FILES.certificate, TLS_FILES.key, TLS_FILES.ca].map((file) => readFile(join(folder, file), 'utf8')),
  );
  return { certificate, key, ca };
}
