import type { Probe } from '../adapters/kube/kubernetes-models.ts';
import { DEFRAG_BLOCKED_SECONDS_MAX } from '../model/defrag-at-startup.ts';
import type { EtcdVersion } from '../model/etcd-version.ts';
import { PORTS } from './ports.ts';

export type EtcdProbes = {
  readonly startupProbe: Probe;
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
};

/**
 * At least one year. etcd might wait a long time for its configuration, and must not be killed for that.
 */
const STARTUP_FAILURES_MAX = 365 * 24 * 60 * 60;

/** The agent holds the startup probe open during a normal start, because each failed probe causes a Warning Event. */
const STARTUP_WAIT_SECONDS = 20;

/** Longer than the probe timeout, so that each failure takes exactly one period. */
const LIVENESS_PERIOD_SECONDS = 20;

/** The first 3.5 patch releases with a usable `/livez`, and with a `/readyz` that fails for a learner. */
const LIVEZ_SINCE_PATCH = 12;
const LEARNER_UNREADY_SINCE_PATCH = 19;

/** The 3.5 patch releases before which the probes differ, newest first. */
export const OLDER_PROBE_PATCHES = [LEARNER_UNREADY_SINCE_PATCH, LIVEZ_SINCE_PATCH] as const;

/**
 * Returns the probes of the etcd container. They use the metrics listener, which opens immediately, because the client
 * port is served only with a quorum.
 *
 * Liveness is a local read that may fail for ten minutes, because etcd answers no reads during defragmentation. As a
 * result, defragmentation, quorum loss, an alarm or a slow disk does not restart a member. Readiness is a linearizable
 * read on a voter, so a failed agent does not remove its member from the client Service.
 *
 * The startup probe queries the agent, so that clients are not sent to a member too early. A member that received a
 * snapshot can be a voter 7 s before it serves its client port, while it waits for the response to its registration
 * (3.5 to 3.7). The member might also need to be defragmented first.
 */
export function etcdProbesOf(version: EtcdVersion): EtcdProbes {
  return {
    startupProbe: {
      ...STARTED,
      periodSeconds: 1,
      timeoutSeconds: STARTUP_WAIT_SECONDS + 5,
      failureThreshold: STARTUP_FAILURES_MAX,
    },
    livenessProbe: {
      ...livenessOf(version),
      periodSeconds: LIVENESS_PERIOD_SECONDS,
      timeoutSeconds: 15,
      failureThreshold: DEFRAG_BLOCKED_SECONDS_MAX / LIVENESS_PERIOD_SECONDS,
    },
    readinessProbe: { ...readinessOf(version), periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 3 },
  };
}

const STARTED: Probe = { httpGet: { path: `/started?wait=${STARTUP_WAIT_SECONDS}s`, port: PORTS.agent } };

/**
 * Returns the liveness check. Older patch releases have no check that is independent of cluster state, so only the port
 * is tested.
 */
function livenessOf(version: EtcdVersion): Probe {
  const port = PORTS.metrics;
  return isBefore(version, LIVEZ_SINCE_PATCH)
    ? { tcpSocket: { port } }
    : { httpGet: { path: '/livez', port } };
}

/** Returns the readiness check. Older patch releases report a learner as ready, so the agent is queried instead. */
function readinessOf(version: EtcdVersion): Probe {
  const port = isBefore(version, LEARNER_UNREADY_SINCE_PATCH) ? PORTS.agent : PORTS.metrics;
  return { httpGet: { path: '/readyz', port } };
}

function isBefore(version: EtcdVersion, patchOfMinor5: number): boolean {
  return version.minor === 5 && version.patch < patchOfMinor5;
}
