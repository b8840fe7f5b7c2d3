/** Controls the prober Pod, which accesses the clusters as a client. Times are converted to this machine's clock. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { bareContainer, barePod } from '../../test/e2e/support/bare-pod.ts';
import type { ClusterAccess } from '../../test/e2e/support/cluster-access.ts';
import type { Kubectl } from '../../test/e2e/support/kubectl.ts';
import type { NamespaceView } from '../../test/e2e/support/namespace-view.ts';
import type { Endpoint, Written } from './prober-program.ts';

export type Prober = {
  /** Returns the time at which the cluster first had the expected voters and acknowledged a write. */
  readonly waitUntilHealthy: (options: HealthCriteria) => Promise<number>;
  /** Returns the time at which the member first served a linearizable read. */
  readonly waitUntilServing: (endpoint: Endpoint) => Promise<number>;
  /** Returns the time at which the cluster first acknowledged a write. */
  readonly waitUntilWritable: (endpoint: Endpoint) => Promise<number>;
  /** Returns the writes per second that 64 writers reach. */
  readonly throughput: (clientUrls: readonly string[]) => Promise<number>;
  /** Returns the member IDs in decimal. */
  readonly members: (endpoint: Endpoint) => Promise<readonly string[]>;
  /** Writes to the endpoint while `act` runs. */
  readonly whileWriting: <T>(endpoint: Endpoint, act: () => Promise<T>) => Promise<readonly [T, Written]>;
};

type HealthCriteria = {
  readonly door: Endpoint;
  readonly voters: number;
  /** The ID of a member that must no longer be listed. */
  readonly without?: string;
};

type ProberDeps = {
  readonly access: ClusterAccess;
  readonly view: NamespaceView;
  readonly kubectl: Kubectl;
  readonly image: string;
  readonly signal: AbortSignal;
};

const PROGRAM = 'prober-program.ts';
const POD = 'prober';
const DIRECTORY = '/work';
const PORT = 8080;
/** The prober responds within 25 s. */
const REQUEST_MS_MAX = 30_000;
/** A cluster that takes longer than this is considered broken. */
const WAIT_MS_MAX = 120_000;
const CLOCK_SAMPLES = 7;

const timeSchema = v.object({ atMs: v.optional(v.number()) });
const nowSchema = v.object({ atMs: v.number() });
const throughputSchema = v.object({ perSecond: v.number() });
const membersSchema = v.object({ ids: v.array(v.string()) });
const writtenSchema = v.object({ acknowledged: v.number(), failed: v.number(), longestGapMs: v.number() });

/** Starts the prober Pod in the namespace of `view`. */
export async function startProber(deps: ProberDeps): Promise<Prober> {
  const { access, view, kubectl, image, signal } = deps;
  const items = [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: POD },
      data: { [PROGRAM]: readFileSync(join(import.meta.dirname, PROGRAM), 'utf8') },
    },
    proberPod(image),
  ];
  await kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
  await view.until(`Pod ${POD} is ready`, () => view.pod(POD)?.ready);
  const post = async (path: string, json: unknown = {}): Promise<unknown> => {
    const place = { namespace: view.namespace, pod: POD, port: PORT };
    const reply = await access.askPod(
      place,
      { method: 'POST', path, json, timeoutMs: REQUEST_MS_MAX },
      signal,
    );
    if (reply.kind !== 'answered' || reply.status !== 200) {
      throw new Error(`request ${path} to the prober failed: ${JSON.stringify(reply)}`);
    }
    return JSON.parse(reply.body);
  };
  const aheadMs = await clockAheadMs(async () => v.parse(nowSchema, await post('/now')).atMs);
  const until = async (path: string, json: unknown): Promise<number> => {
    for (const deadlineMs = Date.now() + WAIT_MS_MAX; Date.now() < deadlineMs; ) {
      const { atMs } = v.parse(timeSchema, await post(path, json));
      if (atMs !== undefined) {
        return atMs - aheadMs;
      }
    }
    throw new Error(
      `timed out after ${WAIT_MS_MAX / 1000} s waiting for the prober's check ${path} to succeed`,
    );
  };
  return {
    waitUntilHealthy: (options) => until('/whole', options),
    waitUntilServing: (endpoint) => until('/serves', { door: endpoint }),
    waitUntilWritable: (endpoint) => until('/writable', { door: endpoint }),
    throughput: async (clientUrls) =>
      v.parse(throughputSchema, await post('/throughput', { clientUrls })).perSecond,
    members: async (endpoint) => v.parse(membersSchema, await post('/members', { door: endpoint })).ids,
    whileWriting: async (endpoint, act) => {
      await post('/writing', { door: endpoint });
      const done = await act();
      return [done, v.parse(writtenSchema, await post('/written'))];
    },
  };
}

/** Returns how far the Pod's clock is ahead of this machine's clock, based on the fastest of several requests. */
async function clockAheadMs(now: () => Promise<number>): Promise<number> {
  let best = { tookMs: Number.POSITIVE_INFINITY, aheadMs: 0 };
  for (let check = 0; check < CLOCK_SAMPLES; check++) {
    const requestedMs = Date.now();
    const atMs = await now();
    const tookMs = Date.now() - requestedMs;
    if (tookMs < best.tookMs) {
      best = { tookMs, aheadMs: atMs - (requestedMs + tookMs / 2) };
    }
  }
  return best.aheadMs;
}

function proberPod(image: string): unknown {
  return barePod(POD, {
    containers: [
      {
        ...bareContainer(POD, image, ['/usr/local/bin/node', `${DIRECTORY}/${PROGRAM}`]),
        // With a smaller CPU share than a member, the prober would measure its own wait for a CPU.
        resources: { requests: { cpu: '200m', memory: '64Mi' }, limits: { memory: '512Mi' } },
        env: [{ name: 'PORT', value: String(PORT) }],
        readinessProbe: { tcpSocket: { port: PORT }, periodSeconds: 1 },
        volumeMounts: [{ name: 'program', mountPath: DIRECTORY, readOnly: true }],
      },
    ],
    volumes: [{ name: 'program', configMap: { name: POD } }],
  });
}
