/** Runs Flux's source-controller and helm-controller for the namespace of a test, with a local Helm repository. */

import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import * as v from 'valibot';
import { ensureGoModuleTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { downloadGoModule } from '../../../scripts/tools/go-module.ts';
import { FLUX_HELM_CONTROLLER, FLUX_SOURCE_CONTROLLER } from '../../../scripts/tools/go-tools.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';
import { parentChartOf, parentValuesOf } from './chart-steps.ts';
import type { HelmRelease } from './helm-release.ts';
import { installCrds, startController } from './host-controller.ts';
import { createKubectl } from './kubectl.ts';
import type { Testbed } from './testbed.ts';
import { untilObject } from './watch-object.ts';

const ACCOUNT = 'flux';
const REPOSITORY_PORT = 8080;
const ARTIFACT_PORT = 9090;
/** The time limit of a Helm action that is expected to succeed. */
const ACTION_SECONDS = 300;
const CLEAN_UP_MS_MAX = 60_000;

const conditionSchema = v.object({
  type: v.string(),
  status: v.string(),
  reason: v.string(),
  message: v.string(),
  observedGeneration: v.optional(v.number()),
});
const helmReleaseSchema = v.object({
  metadata: v.object({ generation: v.number() }),
  status: v.object({
    conditions: v.optional(v.array(conditionSchema), []),
    history: v.optional(v.array(v.object({ version: v.number() })), []),
  }),
});

/** The state of a HelmRelease for which Flux has nothing more to do. */
type FluxOutcome = {
  /** The conditions by type, each as `STATUS REASON: MESSAGE`. */
  readonly conditions: Readonly<Record<string, string>>;
  /** The newest Helm revision. */
  readonly revision: number | undefined;
};

type Flux = AsyncDisposable & {
  /** Sets the values of the etcd chart in the HelmRelease. A failed upgrade is rolled back, and is not retried. */
  readonly apply: (values: object, upgradeSeconds?: number) => Promise<void>;
  /** Waits until the current spec is Ready or Stalled, or until its rollback has failed. */
  readonly outcome: () => Promise<FluxOutcome>;
};

/** Starts Flux. It deploys the parent chart of `release`, with permissions in only one namespace. */
export async function startFlux(testbed: Testbed, release: HelmRelease): Promise<Flux> {
  const { kubectl, namespace } = testbed.space;
  await using stack = new AsyncDisposableStack();
  const host = stack.use(await claimLoopbackAddresses()).of(0);
  stack.use(await serveRepository(testbed, release, host));
  for (const tool of [FLUX_SOURCE_CONTROLLER, FLUX_HELM_CONTROLLER]) {
    const module = await downloadGoModule(tool, process.env, testbed.signal);
    await installCrds(testbed, join(module, 'config', 'crd', 'bases'));
  }
  // Disposal is in reverse order, so the controllers have exited and cannot add the finalizers again.
  stack.defer(() => saveAndReleaseObjects(testbed));
  const storage = join(testbed.folder, 'flux-artifacts');
  mkdirSync(storage);
  const common = ['--watch-all-namespaces=false', `--metrics-addr=${host}:0`, `--health-addr=${host}:0`];
  const address = `${host}:${ARTIFACT_PORT}`;
  const serving = [`--storage-path=${storage}`, `--storage-addr=${address}`, `--storage-adv-addr=${address}`];
  const start = (program: string, flags: readonly string[]) =>
    stack.use(startController(testbed, program, [...common, ...flags], { RUNTIME_NAMESPACE: namespace }));
  start(await ensureGoModuleTool(FLUX_SOURCE_CONTROLLER), serving);
  start(await ensureGoModuleTool(FLUX_HELM_CONTROLLER), ['--requeue-dependency=2s']);
  await kubectl.must(['create', 'serviceaccount', ACCOUNT]);
  const subject = `--serviceaccount=${namespace}:${ACCOUNT}`;
  await kubectl.must(['create', 'rolebinding', ACCOUNT, '--clusterrole=admin', subject]);
  const resources = stack.move();
  return {
    apply: async (values, upgradeSeconds = ACTION_SECONDS) => {
      const items = fluxObjects(release.release, host, parentValuesOf(testbed, values), upgradeSeconds);
      await kubectl.must(['apply', '-f', '-'], {
        input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
      });
    },
    outcome: () =>
      untilObject(testbed, {
        kind: 'helmreleases',
        name: release.release,
        what: 'Flux has finished with the HelmRelease',
        check: outcomeOf,
        timeoutMs: ACTION_SECONDS * 1_500,
      }),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function outcomeOf(object: unknown): FluxOutcome | undefined {
  const { metadata, status } = v.parse(helmReleaseSchema, object);
  const current = status.conditions.filter((each) => each.observedGeneration === metadata.generation);
  const has = (type: string, value: string) =>
    current.some((each) => each.type === type && each.status === value);
  // Flux sets Ready before it updates the history, and removes Reconciling afterward.
  const isReady = has('Ready', 'True') && !has('Reconciling', 'True');
  if (!isReady && !has('Stalled', 'True') && !has('Remediated', 'False')) {
    return undefined;
  }
  return {
    conditions: Object.fromEntries(
      current.map((each) => [each.type, `${each.status} ${each.reason}: ${each.message}`]),
    ),
    revision: status.history[0]?.version,
  };
}

function fluxObjects(name: string, host: string, values: object, upgradeSeconds: number): readonly object[] {
  return [
    {
      apiVersion: 'source.toolkit.fluxcd.io/v1',
      kind: 'HelmRepository',
      metadata: { name },
      spec: { interval: '1h', url: `http://${host}:${REPOSITORY_PORT}` },
    },
    {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name },
      spec: {
        interval: '1h',
        timeout: `${ACTION_SECONDS}s`,
        serviceAccountName: ACCOUNT,
        chart: { spec: { chart: 'parent', sourceRef: { kind: 'HelmRepository', name } } },
        upgrade: {
          timeout: `${upgradeSeconds}s`,
          remediation: { strategy: 'rollback', retries: 0, remediateLastFailure: true },
        },
        values,
      },
    },
  ];
}

async function serveRepository(
  testbed: Testbed,
  { helm }: HelmRelease,
  host: string,
): Promise<AsyncDisposable> {
  const directory = join(testbed.folder, 'repository');
  await helm('package', parentChartOf(testbed), `--destination=${directory}`);
  await helm('repo', 'index', directory);
  const files = new Map(
    readdirSync(directory).map((name) => [`/${name}`, readFileSync(join(directory, name))]),
  );
  const server = createServer((request, response) => {
    const content = files.get(request.url ?? '');
    response.writeHead(content === undefined ? 404 : 200).end(content);
  });
  await once(server.listen(REPOSITORY_PORT, host), 'listening');
  return server;
}

/** Saves the Flux objects for debugging, and removes their finalizers, which would block the deletion of the namespace. */
async function saveAndReleaseObjects({ facts, space, folder }: Testbed): Promise<void> {
  // The signal of the test may have fired.
  const kubectl = createKubectl(facts.kubectl, space.namespace, AbortSignal.timeout(CLEAN_UP_MS_MAX));
  const kinds = 'helmreleases,helmcharts,helmrepositories';
  writeFileSync(join(folder, 'flux.yaml'), await kubectl.must(['get', kinds, '-o=yaml']));
  for (const object of (await kubectl.must(['get', kinds, '-o=name'])).split('\n').filter(Boolean)) {
    await kubectl.must(['patch', object, '--type=merge', '--patch={"metadata":{"finalizers":null}}']);
  }
}
