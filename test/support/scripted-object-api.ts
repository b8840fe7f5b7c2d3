import type { TestContext } from 'node:test';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import { type ScriptedApiServer, serveScriptedApi } from './scripted-api-server.ts';

/** Returns an HTTP object API, and the scripted server that it connects to. */
export async function openObjectApi(
  t: TestContext,
): Promise<{ readonly server: ScriptedApiServer; readonly api: ReturnType<typeof createHttpObjectClient> }> {
  const server = await serveScriptedApi(t);
  const transport = createHttpTransport(server.credentials);
  t.after(() => transport.close());
  return { server, api: createHttpObjectClient({ transport, fieldManager: 'quorate' }) };
}
