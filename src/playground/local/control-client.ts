import { request as httpRequest } from 'node:http';
import * as v from 'valibot';
import { signalWithTimeout } from '../../runtime/abort-signals.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { readUpTo, sendHttpRequest } from '../../runtime/http-response.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { pathsOf } from './cluster-paths-and-addresses.ts';
import { type ClusterSnapshot, clusterSnapshotSchema } from './cluster-snapshot.ts';
import { CONTROL_ANSWER_BYTES_MAX, type ControlRequest, controlErrorSchema } from './control-protocol.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { findOrphans } from './supervisor-processes.ts';

/** Long enough to empty a large volume, or to stop nine etcd processes that use up a grace period. */
const COMMAND_TIMEOUT_MS = 60_000;

/**
 * Sends a command to the supervisor of the cluster in `folder`, and resolves to the response when the command is done.
 * @throws LocalClusterError the error that the supervisor returned; `CLUSTER_NOT_RUNNING` if there is no supervisor;
 * `SUPERVISOR_GONE` if it died and left processes running; `CONTROL_FAILED` if it does not respond
 */
export async function sendCommand(
  folder: string,
  command: ControlRequest,
  signal: AbortSignal,
): Promise<unknown> {
  const answer = await postCommand(folder, command, signalWithTimeout(signal, COMMAND_TIMEOUT_MS));
  if (answer.json === undefined) {
    throw controlFailedError(folder, 'the response is not JSON');
  }
  if (answer.status === 200) {
    return answer.json;
  }
  const rejection = v.safeParse(controlErrorSchema, answer.json);
  throw rejection.success
    ? new LocalClusterError(rejection.output.code, rejection.output.message)
    : controlFailedError(folder, `HTTP status ${answer.status}`);
}

/**
 * Fetches the state of the cluster in `folder`.
 * @throws LocalClusterError the same errors as `sendCommand`
 */
export async function fetchSnapshot(folder: string, signal: AbortSignal): Promise<ClusterSnapshot> {
  const json = await sendCommand(folder, { command: 'status' }, signal);
  const parsed = v.safeParse(clusterSnapshotSchema, json);
  if (!parsed.success) {
    throw controlFailedError(folder, `the status response is invalid: ${v.summarize(parsed.issues)}`);
  }
  return parsed.output;
}

async function postCommand(
  folder: string,
  command: ControlRequest,
  signal: AbortSignal,
): Promise<{ readonly status: number; readonly json: unknown }> {
  const body = JSON.stringify(command);
  try {
    const request = httpRequest({
      socketPath: pathsOf(folder).controlSocket,
      method: 'POST',
      path: '/commands',
      headers: { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) },
      agent: false,
      signal,
    });
    const response = await sendHttpRequest(request, body, signal);
    const text = await readUpTo(CONTROL_ANSWER_BYTES_MAX, response);
    return { status: response.statusCode ?? 0, json: parseJson(text ?? '') };
  } catch (error) {
    throw toConnectionError(folder, error);
  }
}

/** Errors that mean that no supervisor is listening: the socket is missing or stale, or its path is invalid. */
const NOT_LISTENING_CODES: ReadonlySet<string> = new Set([
  'ENOENT',
  'ECONNREFUSED',
  'ENOTDIR',
  'ENOTSOCK',
  'EINVAL',
  'ENAMETOOLONG',
]);

function toConnectionError(folder: string, error: unknown): LocalClusterError {
  if (!NOT_LISTENING_CODES.has(errorCode(error) ?? '')) {
    return controlFailedError(folder, errorText(error), error);
  }
  const orphans = findOrphans(folder).length;
  return orphans > 0
    ? new LocalClusterError(
        'SUPERVISOR_GONE',
        `the supervisor process of the cluster in ${folder} has died, and ${orphans} of its processes are still running; run \`quorate up\` to restart the cluster with all its data, or \`quorate down\` to stop the processes`,
        error,
      )
    : notRunningError(folder, error);
}

/** Returns the error for a state directory without a supervisor. */
export function notRunningError(folder: string, cause?: unknown): LocalClusterError {
  return new LocalClusterError(
    'CLUSTER_NOT_RUNNING',
    `no cluster is running in ${folder}; start one with \`quorate up\`, or select another state directory with --state`,
    cause,
  );
}

function controlFailedError(folder: string, why: string, cause?: unknown): LocalClusterError {
  return new LocalClusterError(
    'CONTROL_FAILED',
    `the request to the supervisor of the cluster in ${folder} failed (${why}); try again, or kill the supervisor (its process ID is in supervisor.json)`,
    cause,
  );
}
