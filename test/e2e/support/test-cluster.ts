/** Creates and edits an EtcdCluster under test with kubectl, as a user would. */

import { randomBytes } from 'node:crypto';
import type { EtcdClusterStatus } from '../../../src/api/types/cluster-status.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../../src/api/types/etcd-cluster.ts';
import { WAIT_TIMEOUT_MS } from './namespace-view.ts';
import type { PodView } from './pod-view.ts';
import { secured, userSecretOf } from './security-mode.ts';
import { type DesiredState, whyNotSettled } from './settled.ts';
import type { Testbed, TestNamespace } from './testbed.ts';

/** Identifies a cluster, which need not have an EtcdCluster object. */
export type ClusterRef = {
  readonly testbed: Testbed;
  readonly space: TestNamespace;
  readonly name: string;
};

export type TestCluster = ClusterRef & {
  /** Returns the last observed object. @throws Error if the object does not exist */
  readonly object: () => EtcdCluster;
  readonly status: () => EtcdClusterStatus;
  readonly pods: () => readonly PodView[];
  /** Returns the leader's Pod according to the status. @throws Error if there is no leader */
  readonly leader: () => string;
  /** Patches the spec with `kubectl patch --type=merge`. */
  readonly edit: (spec: SpecPatch) => Promise<void>;
  /** Runs `kubectl wait --for=…`. */
  readonly waitFor: (condition: string, seconds: number) => Promise<void>;
  /** Waits until the status, Pods and members match and no change is in progress. Returns the elapsed milliseconds. */
  readonly untilSettled: (desired: DesiredState, timeoutMs?: number) => Promise<number>;
};

/** Fields of the spec. A null value removes the field. */
export type SpecPatch = { readonly [field in keyof EtcdClusterSpec]?: EtcdClusterSpec[field] | null };

export type TestClusterOptions = {
  readonly spec?: EtcdClusterSpec;
  readonly name?: string;
  /** Defaults to the first namespace of the test. */
  readonly space?: TestNamespace;
  readonly annotations?: Readonly<Record<string, string>>;
};

/** The volumes are small, because the tests write little data. */
const STORAGE = { size: '1Gi' };

/** Applies an EtcdCluster with `kubectl apply`. */
export async function applyCluster(testbed: Testbed, options: TestClusterOptions): Promise<TestCluster> {
  const { space = testbed.space, name = 'demo', spec = {} } = options;
  const full = await secureSpec(testbed, space, name, spec);
  await space.kubectl.must(['apply', '-f', '-'], { input: manifestOf({ ...options, spec: full }) });
  const cluster = clusterOf(testbed, space, name);
  await space.view.until(`EtcdCluster ${name} exists`, () => space.view.cluster(name));
  return cluster;
}

/** Returns the `clusterTemplate` for a restore that creates a cluster. */
export async function templateOf(
  testbed: Testbed,
  space: TestNamespace,
  name: string,
  spec: EtcdClusterSpec,
): Promise<EtcdClusterSpec> {
  return { storage: STORAGE, ...(await secureSpec(testbed, space, name, spec)) };
}

/** Adds the security mode of this run and the manual's setting for a strict namespace. Creates any password Secret. */
async function secureSpec(
  { facts, isStrict }: Testbed,
  space: TestNamespace,
  name: string,
  spec: EtcdClusterSpec,
): Promise<EtcdClusterSpec> {
  const full = secured(spec, name, facts.security);
  if (full.security?.auth?.enabled === true) {
    await ensureUserPassword(space, name);
  }
  return isStrict ? { ...full, security: { networkPolicy: true, ...full.security } } : full;
}

/** Returns the manifest that `applyCluster` applies. */
export function manifestOf({ name = 'demo', spec = {}, annotations }: TestClusterOptions): string {
  return JSON.stringify({
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: { name, ...(annotations === undefined ? {} : { annotations }) },
    spec: { storage: STORAGE, ...spec },
  });
}

/** Creates the password Secret for the etcd user of the test programs. An existing Secret is kept. */
export async function ensureUserPassword(space: TestNamespace, cluster: string): Promise<void> {
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: userSecretOf(cluster) },
    stringData: { password: randomBytes(12).toString('hex') },
  };
  const found = await space.kubectl.run(['get', 'secret', userSecretOf(cluster)]);
  if (found.code !== 0) {
    await space.kubectl.must(['create', '-f', '-'], { input: JSON.stringify(secret) });
  }
}

/** Returns a handle for an existing cluster. */
export function clusterOf(testbed: Testbed, space: TestNamespace, name: string): TestCluster {
  const { view, kubectl } = space;
  const object = (): EtcdCluster => {
    const found = view.cluster(name);
    if (found === undefined) {
      throw new Error(`there is no EtcdCluster ${name}\n${view.describe()}`);
    }
    return found;
  };
  const untilSettled = async (desired: DesiredState, timeoutMs = WAIT_TIMEOUT_MS): Promise<number> => {
    const startedMs = performance.now();
    let why: string | undefined;
    const what = `${name} is settled at size ${desired.size}`;
    try {
      await view.until(
        what,
        () => {
          why = whyNotSettled(view.cluster(name), view.pods(name), desired);
          return why === undefined;
        },
        timeoutMs,
      );
    } catch (error) {
      throw new Error(`${name} is not settled at size ${desired.size}: ${why}`, { cause: error });
    }
    return performance.now() - startedMs;
  };
  return {
    testbed,
    space,
    name,
    object,
    status: () => object().status ?? {},
    pods: () => view.pods(name),
    leader: () => {
      const { leader } = object().status ?? {};
      if (leader === undefined) {
        throw new Error(`${name} has no leader\n${view.describe()}`);
      }
      return leader;
    },
    edit: async (spec) => {
      const patch = JSON.stringify({ spec });
      await kubectl.must(['patch', 'etcdcluster', name, '--type=merge', '-p', patch]);
      await untilEdited(testbed, space, name, spec);
    },
    waitFor: async (condition, seconds) => {
      const flags = [`--for=${condition}`, `--timeout=${seconds}s`];
      const { code, stderr } = await kubectl.run(['wait', `etcdcluster/${name}`, ...flags], {
        timeoutMs: seconds * 1_500,
      });
      if (code !== 0) {
        throw new Error(`${name} is not ${condition}: ${stderr.trim()}\n${view.describe()}`);
      }
    },
    untilSettled,
  };
}

/**
 * Waits until the view shows the edit. The view lags behind writes, so the cluster could otherwise appear settled
 * before the change has started.
 */
async function untilEdited(
  testbed: Testbed,
  { view, namespace }: TestNamespace,
  name: string,
  spec: SpecPatch,
): Promise<void> {
  const text = await testbed.kubectl.must([
    'get',
    '-n',
    namespace,
    'etcdcluster',
    name,
    '-o',
    'jsonpath={.metadata.generation}',
  ]);
  const generation = Number(text);
  await view.until(
    `the edit of ${name} is observed (${JSON.stringify(spec)})`,
    () => (view.cluster(name)?.metadata.generation ?? 0) >= generation,
  );
}
