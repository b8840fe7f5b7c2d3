import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Fault } from '../support/faulty-http-proxy.ts';
import { startFaultyProxy } from '../support/faulty-http-proxy.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { untilAccepted } from './until-accepted.ts';

type Place = { readonly address: string; readonly folder: string };

/** Starts a server on a loopback address of its own, with an empty directory. Both are removed after the test. */
export async function startServer(
  t: Pick<TestContext, 'after' | 'signal'>,
  port: number,
  commandOf: (place: Place) => readonly string[] | Promise<readonly string[]>,
  env: Readonly<Record<string, string>> = {},
): Promise<Place> {
  const addresses = await claimLoopbackAddresses();
  const place = { address: addresses.of(0), folder: mkdtempSync(join(tmpdir(), 'quorate-server-')) };
  const [program = '', ...args] = await commandOf(place);
  const server = spawn(program, args, { stdio: 'ignore', env: { ...process.env, ...env } });
  const exited = once(server, 'exit');
  t.after(async () => {
    server.kill('SIGKILL');
    await exited;
    await addresses[Symbol.asyncDispose]();
    rmSync(place.folder, { recursive: true, force: true });
  });
  await untilAccepted(place.address, port, t.signal);
  return place;
}

/** Puts a proxy that can inject faults in front of a store, and returns the settings that lead through it. */
export async function behindProxy<Settings extends { readonly endpoint: string | undefined }>(
  t: TestContext,
  settings: Settings,
) {
  const { hostname, port } = new URL(settings.endpoint ?? '');
  const addresses = await claimLoopbackAddresses();
  const proxy = await startFaultyProxy(addresses.of(0), hostname, Number(port));
  t.after(async () => {
    await proxy[Symbol.asyncDispose]();
    await addresses[Symbol.asyncDispose]();
  });
  return {
    proxy,
    settings: { ...settings, endpoint: settings.endpoint?.replace(hostname, addresses.of(0)) },
  };
}

/** Returns an error response in the format of S3 and Azure. */
export function xmlError(status: number, word: string): Fault {
  return { kind: 'answer', status, body: `<Error><Code>${word}</Code><Message>Rejected.</Message></Error>` };
}

/** Sets environment variables until the test ends. */
export function setEnvironment(t: TestContext, variables: Readonly<Record<string, string>>): void {
  const before = { ...process.env };
  Object.assign(process.env, variables);
  t.after(() => {
    for (const name of Object.keys(variables)) {
      delete process.env[name];
    }
    Object.assign(process.env, before);
  });
}
