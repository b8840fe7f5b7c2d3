/** The protocol between commands and a running supervisor: one JSON request and one JSON response over a socket. */
import * as v from 'valibot';
import { CONTAINERS } from './cluster-paths-and-addresses.ts';
import { LOCAL_CLUSTER_CODES } from './local-cluster-error.ts';

/** The signals that can be sent to a member's process. */
export const KILL_SIGNALS = [
  'SIGKILL',
  'SIGTERM',
  'SIGSTOP',
  'SIGCONT',
  'SIGINT',
  'SIGHUP',
  'SIGQUIT',
] as const;

const ordinal = v.pipe(v.number(), v.integer(), v.minValue(0));

export const controlRequestSchema = v.variant('command', [
  v.object({ command: v.literal('status') }),
  v.object({ command: v.literal('scale'), replicas: v.pipe(v.number(), v.integer()) }),
  v.object({
    command: v.literal('kill'),
    ordinal,
    container: v.picklist(CONTAINERS),
    signal: v.picklist(KILL_SIGNALS),
  }),
  v.object({ command: v.literal('wipe'), ordinal }),
  v.object({ command: v.literal('form'), without: v.array(ordinal) }),
  v.object({ command: v.literal('down') }),
]);

export type ControlRequest = v.InferOutput<typeof controlRequestSchema>;

/** An error response: the code and message of a LocalClusterError. */
export const controlErrorSchema = v.object({ code: v.picklist(LOCAL_CLUSTER_CODES), message: v.string() });

/** A typical request is a few dozen bytes. */
export const CONTROL_REQUEST_BYTES_MAX = 16 * 1024;

/** The status of nine members is a few tens of KiB. */
export const CONTROL_ANSWER_BYTES_MAX = 4 * 1024 * 1024;
