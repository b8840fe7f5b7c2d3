import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { FAKE_GCS } from '../../scripts/tools/go-tools.ts';
import type { GcsSettings } from '../../src/adapters/backup-store/store-settings.ts';
import { startServer } from './server-process.ts';

const PORT = 4443;

export const GCS_TOKEN = 'token-of-the-pod';

/** Returns the settings of an empty bucket. The identity comes from a local metadata server, as on GKE. */
export async function startGcsServer(t: TestContext): Promise<GcsSettings> {
  const program = await ensureGoTool(FAKE_GCS);
  await startMetadataServer(t);
  const { address } = await startServer(t, PORT, ({ address, folder }) => {
    mkdirSync(join(folder, 'backups'));
    return [
      program,
      '-scheme',
      'http',
      '-host',
      address,
      '-port',
      String(PORT),
      '-backend',
      'memory',
      '-data',
      folder,
    ];
  });
  return {
    kind: 'gcs',
    bucket: 'backups',
    path: '',
    endpoint: `http://${address}:${PORT}`,
    serviceAccount: undefined,
  };
}

async function startMetadataServer(t: TestContext): Promise<void> {
  const server = createServer(({ url = '' }, response) => {
    response.setHeader('metadata-flavor', 'Google');
    const token = JSON.stringify({ access_token: GCS_TOKEN, expires_in: 3_600, token_type: 'Bearer' });
    response.end(url.includes('/token') ? token : url.includes('universe') ? 'googleapis.com' : 'project');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  // The variable stays set, so that a late retry cannot reach the default address.
  process.env['GCE_METADATA_HOST'] = `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
