/** The supervisor's control server: HTTP on a Unix socket in the state directory, accessible only to its owner. */

import { chmodSync, rmSync } from 'node:fs';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import * as v from 'valibot';
import { assertNever } from '../../model/assert-never.ts';
import { errorText } from '../../runtime/error-text.ts';
import { createBoundedServer, type HttpServerTimeouts } from '../../runtime/http-server-with-limits.ts';
import type { ClusterActions } from './cluster-actions.ts';
import type { ClusterSnapshot } from './cluster-snapshot.ts';
import { CONTROL_REQUEST_BYTES_MAX, type ControlRequest, controlRequestSchema } from './control-protocol.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { listenOn, readBody, sendJson } from './server-sockets.ts';

type ControlServer = {
  /** Stops accepting commands. Commands in progress still get their responses. */
  readonly close: () => void;
};

/** Executes one command. The result is sent as JSON. */
type ControlHandler = (request: ControlRequest) => Promise<unknown>;

/** Enough for a user and a few scripts. */
const LIMITS = { connections: 32 } as const;

/** The maximum length of a Unix socket path on Linux: `sun_path` has 108 bytes, including the terminating zero. */
const SOCKET_PATH_BYTES_MAX = 107;

/**
 * Serves commands at `path`. This replaces a socket file that a killed supervisor left behind, so the caller must hold
 * the lock on the state directory.
 * @throws LocalClusterError `STATE_PATH_TOO_LONG`, `ADDRESS_IN_USE`
 */
export async function startControlServer(
  path: string,
  handle: ControlHandler,
  timeouts?: HttpServerTimeouts,
): Promise<ControlServer> {
  if (Buffer.byteLength(path) > SOCKET_PATH_BYTES_MAX) {
    throw new LocalClusterError(
      'STATE_PATH_TOO_LONG',
      `${path} is too long for a Unix socket (the limit is ${SOCKET_PATH_BYTES_MAX} bytes); use a state directory with a shorter path`,
    );
  }
  rmSync(path, { force: true });
  const listener: RequestListener = (request, response) => {
    // The client exited before the response was ready.
    serve(request, response, handle).catch(() => response.destroy());
  };
  const server = createBoundedServer(LIMITS, listener, timeouts);
  await listenOn(server, { path });
  chmodSync(path, 0o600);
  return { close: () => server.close() };
}

async function serve(
  request: IncomingMessage,
  response: ServerResponse,
  handle: ControlHandler,
): Promise<void> {
  const body = await readBody(request, CONTROL_REQUEST_BYTES_MAX);
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), controlRequestSchema), body);
  response.shouldKeepAlive = false;
  if (!parsed.success) {
    sendJson(response, 400, {
      code: 'CONTROL_FAILED',
      message: `invalid command: ${v.summarize(parsed.issues)}`,
    });
    return;
  }
  try {
    sendJson(response, 200, await handle(parsed.output));
  } catch (error) {
    const { code, message } =
      error instanceof LocalClusterError ? error : { code: 'CONTROL_FAILED', message: errorText(error) };
    sendJson(response, 409, { code, message });
  }
}

/** The operations that are available to commands. */
type ControlTarget = Pick<ClusterActions, 'resize' | 'killContainer' | 'wipeVolume' | 'formWithout'> & {
  readonly snapshot: () => Promise<ClusterSnapshot>;
  readonly stop: () => Promise<void>;
};

/** Executes one command on `cluster`, and resolves to the response when the command is done. */
export async function handleControlRequest(
  cluster: ControlTarget,
  request: ControlRequest,
): Promise<unknown> {
  switch (request.command) {
    case 'status':
      return cluster.snapshot();
    case 'scale':
      cluster.resize(request.replicas);
      return {};
    case 'kill':
      return { pid: cluster.killContainer(request.ordinal, request.container, request.signal) };
    case 'wipe':
      await cluster.wipeVolume(request.ordinal);
      return {};
    case 'form':
      cluster.formWithout(request.without);
      return {};
    case 'down':
      await cluster.stop();
      return {};
    default:
      return assertNever(request);
  }
}
