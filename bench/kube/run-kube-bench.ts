/**
 * The entry point of `make bench-kube`. It takes the same settings as the end-to-end tests
 * (`scripts/e2e/e2e-settings.ts`), and the operator must run in the cluster.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { clearNamespaces, RUN_LABEL } from '../../scripts/e2e/clear-namespaces.ts';
import { type E2eSettings, readSettings } from '../../scripts/e2e/e2e-settings.ts';
import { installOperator, MANIFEST } from '../../scripts/e2e/install-operator.ts';
import { layOutImage, provideEtcd, provideImage } from '../../scripts/e2e/load-images.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import { findCredentials } from '../../src/adapters/kube/kube-config-credentials.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { signalWithTimeout } from '../../src/runtime/abort-signals.ts';
import { EXIT } from '../../src/runtime/cli/exit-code.ts';
import { exitOnUsageErrors } from '../../src/runtime/cli/usage-errors.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { certificatesBinding } from '../../test/e2e/support/certificates-binding.ts';
import { openClusterAccess } from '../../test/e2e/support/cluster-access.ts';
import { createKubectl } from '../../test/e2e/support/kubectl.ts';
import { openNamespaceView } from '../../test/e2e/support/namespace-view.ts';
import { runGroups } from '../harness/groups.ts';
import { etcdOption, jsonOption, onlyOption, runsOption } from '../harness/options.ts';
import { renderReport } from '../harness/report.ts';
import { type BenchContext, runBenchmark, trackMachineLoad } from '../harness/runner.ts';
import { createEnvironment, type KubeEnvironment } from './environment.ts';
import { KUBE_GROUPS } from './groups.ts';
import { measureOperator } from './operator-cost.ts';
import { startProber } from './prober.ts';

type Group = keyof typeof KUBE_GROUPS;

const GROUPS = Object.keys(KUBE_GROUPS) as readonly Group[];
/** Stops a benchmark that hangs. */
const BENCH_MS_MAX = 4 * 60 * 60_000;

const command = new Command('bench-kube')
  .description(
    'Compares quorate with a plain StatefulSet of the official etcd image, on the cluster in KUBECONFIG.',
  )
  .addOption(runsOption(5, 50))
  .addOption(onlyOption(GROUPS))
  .addOption(etcdOption())
  .option('--volume-size <quantity>', 'size of the volume of each member', '1Gi')
  .addOption(jsonOption());
const {
  runs,
  only = GROUPS,
  etcd,
  volumeSize,
} = exitOnUsageErrors(command)
  .parse()
  .opts<{ runs: number; only?: readonly Group[]; etcd: EtcdVersion; volumeSize: string }>();
const settings = readSettings(process.env, existsSync(MANIFEST));
if ('problems' in settings) {
  process.stderr.write(settings.problems.map((problem) => `bench-kube: ${problem}\n`).join(''));
  process.exit(EXIT.usage);
}

const status = await runBenchmark(command, async (context) => {
  const readMachine = trackMachineLoad();
  const startedAt = new Date().toISOString();
  const environment = await setUp(settings, context);
  const { groups, problems } = await runGroups(
    { ...context, signal: environment.signal, runs },
    only,
    (name, group) => KUBE_GROUPS[name](environment, group),
  );
  const report = { startedAt, etcdVersion: formatEtcdVersion(etcd), runs, machine: readMachine(), groups };
  const layout = { subject: `etcd ${report.etcdVersion}`, baselineName: 'plain StatefulSet' };
  return { json: report, render: (paint) => renderReport({ ...report, problems }, layout, paint), problems };
});
process.exit(status);

/** Installs the operator, creates a namespace and starts the prober. `cleanup` removes all of them. */
async function setUp(
  settings: E2eSettings,
  { cleanup, log, ...context }: BenchContext,
): Promise<KubeEnvironment> {
  const run = randomBytes(3).toString('hex');
  const closing = new AbortController();
  const signal = signalWithTimeout(AbortSignal.any([context.signal, closing.signal]), BENCH_MS_MAX);
  const scratch = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'quorate-bench-kube-'))).path;
  log('loading the images and installing the operator');
  layOutImage(join(scratch, 'image'));
  const image = provideImage(settings, join(scratch, 'image'));
  await provideEtcd(settings, join(scratch, 'etcd'));
  const { deployment } = cleanup.adopt(installOperator(settings, image), (installed) => installed.remove());
  if (deployment === undefined) {
    throw new Error('this benchmark requires the operator to run in the cluster; unset QUORATE_E2E_OPERATOR');
  }
  cleanup.defer(() => {
    closing.abort();
    const error = clearNamespaces(settings.kubectl, run);
    if (error !== '') {
      log(`failed to delete the benchmark namespace: ${error}`);
    }
  });
  const namespace = `bench-kube-${run}`;
  const kubectl = createKubectl(settings.kubectl, namespace, signal);
  const labels = { [RUN_LABEL]: run, 'pod-security.kubernetes.io/enforce': 'restricted' };
  for (const object of [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } },
    certificatesBinding(namespace, deployment),
  ]) {
    await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(object) });
  }
  const access = await openClusterAccess();
  const view = await openNamespaceView(access.reader, namespace, signal);
  const prober = await startProber({ access, view, kubectl, image, signal });
  const operatorKubectl = createKubectl(settings.kubectl, deployment.namespace, signal);
  const measure = () => measureOperator(access, operatorKubectl, deployment.namespace, signal);
  const api = await openApi();
  return createEnvironment({
    api,
    view,
    version: etcd,
    volumeSize,
    image,
    signal,
    access,
    prober,
    kubectl,
    measureOperator: measure,
  });
}

async function openApi(): Promise<ReturnType<typeof createHttpObjectClient>> {
  const found = await findCredentials({ kind: 'usual' }, () => systemClock.nowMs());
  if (found.kind === 'unusable') {
    throw new Error(found.why);
  }
  return createHttpObjectClient({
    transport: createHttpTransport(found.credentials),
    fieldManager: 'quorate-bench',
  });
}
