import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';

/** Loads the agents' TLS certificate, which the restore Job also uses to serve data to them. */
export async function readAgentTlsIdentity(folder: string): Promise<TlsMaterial> {
  const [certificate = '', key = '', ca = ''] = await Promise.all(
    [TLS_FILES.certificate, TLS_FILES.key, TLS_FILES.ca].map((file) => readFile(join(folder, file), 'utf8')),
  );
  return { certificate, key, ca };
}
