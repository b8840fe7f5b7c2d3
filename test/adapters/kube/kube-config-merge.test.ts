import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { test } from 'node:test';
import { findCredentials } from '../../../src/adapters/kube/kube-config-credentials.ts';

/** A kubeconfig whose context `name` refers to a cluster of the same name on this loopback port. */
function kubeconfig(name: string, port: number, current = name): object {
  return {
    'current-context': current,
    contexts: [{ name, context: { cluster: name, user: 'u' } }],
    clusters: [{ name, cluster: { server: `https://127.0.0.1:${port}` } }],
    users: [{ name: 'u', user: {} }],
  };
}

/** Lists the files in KUBECONFIG and returns the server that is selected. Undefined stands for a missing file. */
async function serverOf(...files: readonly (object | undefined)[]): Promise<string> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'quorate-kubeconfig-'));
  const paths = files.map((file, index) => {
    const path = join(directory.path, `config-${index}`);
    if (file !== undefined) {
      writeFileSync(path, JSON.stringify(file));
    }
    return path;
  });
  process.env['KUBECONFIG'] = paths.join(delimiter);
  const result = await findCredentials({ kind: 'usual' }, () => 0);
  return result.kind === 'found' ? result.credentials.server : result.why;
}

test('as in kubectl, the first file in KUBECONFIG that sets the current context wins', async () => {
  assert.equal(await serverOf(kubeconfig('staging', 1), kubeconfig('production', 2)), 'https://127.0.0.1:1');
  assert.equal(
    await serverOf(kubeconfig('staging', 1, ''), kubeconfig('production', 2)),
    'https://127.0.0.1:2',
  );
});

test('as in kubectl, the first entry of each name wins, and a missing file is skipped', async () => {
  assert.equal(
    await serverOf(undefined, kubeconfig('same', 1), kubeconfig('same', 2)),
    'https://127.0.0.1:1',
  );
});

test('a KUBECONFIG without any existing file is an error that names the file', async () => {
  assert.match(await serverOf(undefined), /ENOENT.*config-0/);
});
