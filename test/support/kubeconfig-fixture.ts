import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** Writes a kubeconfig for the API server at `server` with the context `here`, and returns its path. */
export async function kubeconfigOf(t: TestContext, server: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-kubeconfig-'));
  t.after(() => rm(folder, { recursive: true, force: true }));
  const path = join(folder, 'config');
  const config = {
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u' } }],
    // The client library allows plain HTTP only if TLS verification is disabled.
    clusters: [{ name: 'c', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'u', user: {} }],
  };
  await writeFile(path, JSON.stringify(config));
  return path;
}
