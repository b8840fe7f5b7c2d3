/**
 * Installs the real Bitnami chart, with an image that has its real scripts, as the admin of one namespace. The sources
 * are not part of this repository; see test/e2e/README.md.
 */

import assert from 'node:assert/strict';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadingCommand } from '../../../scripts/e2e/load-images.ts';
import { isOnEveryNode } from '../../../scripts/e2e/node-images.ts';
import { ETCD_CHART } from '../../../scripts/generate-etcd-chart.ts';
import { ensureGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { HELM, HELM_3 } from '../../../scripts/tools/go-tools.ts';
import { ordinalsOf } from '../../../src/model/member-names-and-urls.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import { NAME } from './helm-release.ts';
import { createKubectl } from './kubectl.ts';
import { openPage } from './manual-page.ts';
import type { Testbed } from './testbed.ts';
import { startClients } from './unchanged-clients.ts';

export const SOURCES = process.env['QUORATE_E2E_BITNAMI'];
/** The option `skip` of the tests that need the sources. */
export const WITHOUT_SOURCES = SOURCES ? undefined : 'QUORATE_E2E_BITNAMI is not set';

const USER = 'tenant';
const RELEASE = 'shop';
const COMMAND_MS_MAX = 5 * 60_000;
const SCRIPTS = '/opt/bitnami/scripts/etcd';
/** The loader cannot set the variables or the command of an image. */
const ENTRYPOINT = ['/usr/bin/env', 'BITNAMI_APP_NAME=etcd', `${SCRIPTS}/entrypoint.sh`, `${SCRIPTS}/run.sh`];
/** Halves two defaults. The scripts mistake an earlier probe for a running etcd. */
const QUICK = {
  readinessProbe: { initialDelaySeconds: 30 },
  terminationGracePeriodSeconds: 15,
};

export type OldRelease = {
  readonly chart: '8.12.0' | '9.7.3' | '12.0.18';
  readonly helm: 3 | 4;
  readonly values: { readonly replicaCount: number } & Readonly<Record<string, unknown>>;
};

export type BitnamiRelease = Awaited<ReturnType<typeof installBitnami>>;

export async function installBitnami(testbed: Testbed, old: OldRelease) {
  const { space, folder, facts, signal, note } = testbed;
  const { namespace, kubectl } = space;
  await kubectl.must(['create', 'rolebinding', USER, '--clusterrole=admin', `--user=${USER}`]);
  // The Pods of chart 8 do not meet the level `restricted`.
  await kubectl.must([
    'label',
    'namespace',
    namespace,
    'pod-security.kubernetes.io/enforce=baseline',
    '--overwrite',
  ]);
  const program = await ensureGoTool(old.helm === 3 ? HELM_3 : HELM);
  const HELM_PATH = writeWrapper(join(folder, 'helm-as-user'), `${program} --kube-as-user=${USER}`);
  const helm = createKubectl(HELM_PATH, namespace, signal);
  const install = [RELEASE, join(SOURCES ?? '', old.chart, 'chart'), '--values=-'];
  const options = { input: JSON.stringify({ ...QUICK, ...old.values }), timeoutMs: COMMAND_MS_MAX };
  const [, image = ''] = /image: "?([^\s"]+)/.exec(await helm.must(['template', ...install], options)) ?? [];
  await loadBitnamiImage(testbed, old.chart, image);
  await helm.must(['install', ...install, '--wait'], options);
  await untilSetUp(testbed, old.values.replicaCount);
  note(`installed chart ${old.chart} with Helm ${old.helm}`);

  const chart = join(import.meta.dirname, '..', '..', '..', ETCD_CHART);
  const asUser = writeWrapper(
    join(folder, 'kubectl-as-user'),
    `PATH='${process.env['PATH']}' ${facts.kubectl} --as=${USER}`,
  );
  const page = openPage(
    { ...testbed, facts: { ...facts, kubectl: asUser } },
    'how-to/switch-from-bitnami.md',
  );
  const valuesFile = join(folder, 'switch.yaml');
  const [, repository, tag] = /^(.*):([^:]*)$/.exec(facts.image) ?? [];
  const writeValues = (values: object): void => {
    const version = old.chart === '12.0.18' ? '3.6.16' : '3.5.35';
    writeFileSync(
      valuesFile,
      JSON.stringify({
        version,
        autoCompactionRetention: '',
        resourcesPreset: 'none',
        networkPolicy: { enabled: old.chart === '12.0.18' },
        readinessProbe: { initialDelaySeconds: 0 },
        agent: { image: { repository, tag } },
        ...values,
      }),
    );
  };
  return {
    image,
    HELM_PATH,
    ...podStepsOf(testbed, old.values.replicaCount),
    /** Runs a section of the page. `values` are added to those that the page names. */
    run: async (heading: string, values: object = {}) => {
      writeValues(values);
      await page.run(heading, { HELM: HELM_PATH, RELEASE, NAME, CHART: chart, REVISION: '1' });
      note(`${heading}: done`);
    },
    /** Upgrades to this chart, and by default does not wait. Returns Helm's exit code and output. */
    upgrade: async (values: object, ...flags: string[]) => {
      writeValues(values);
      const upgrade = ['upgrade', RELEASE, chart, '--reset-then-reuse-values', `--values=${valuesFile}`];
      const { code, stdout, stderr } = await helm.run([...upgrade, ...flags], { timeoutMs: COMMAND_MS_MAX });
      return `exit ${code}\n${stdout}${stderr}`;
    },
  };
}

/** A Pod can be ready while the scripts still run a temporary etcd, and have yet to enable authentication. */
async function untilSetUp({ space: { kubectl }, signal }: Testbed, size: number): Promise<void> {
  for (const ordinal of ordinalsOf(size)) {
    while (!(await kubectl.must(['logs', `${NAME}-${ordinal}`])).includes('ready to serve client requests')) {
      await pause(1_000, signal);
    }
  }
}

function writeWrapper(path: string, command: string): string {
  writeFileSync(path, `#!/bin/sh\nexec env ${command} "$@"\n`);
  chmodSync(path, 0o755);
  return path;
}

export async function loadBitnamiImage(
  { facts, kubectl, signal }: Testbed,
  chart: OldRelease['chart'],
  image: string,
): Promise<void> {
  assert.ok(facts.loadImage, 'the test needs QUORATE_E2E_LOAD_IMAGE');
  if (!isOnEveryNode(await kubectl.must(['get', 'nodes', '-o=json']), image)) {
    const rootfs = join(SOURCES ?? '', chart, 'rootfs');
    const [program = '', ...args] = loadingCommand(facts.loadImage, image, rootfs, ENTRYPOINT);
    await createKubectl(program, undefined, signal).must(args, { timeoutMs: COMMAND_MS_MAX });
  }
}

function podStepsOf({ space: { view } }: Testbed, size: number) {
  const pods = () => ordinalsOf(size).map((ordinal) => view.pod(`${NAME}-${ordinal}`));
  return {
    podUids: () => pods().map((pod) => pod?.uid),
    /** Checks that Helm has waited until every Pod was a ready Pod of this chart. */
    assertPodsOf: (chart: 'bitnami' | 'quorate') =>
      view.until(
        `all Pods are ready, and belong to the chart of ${chart}`,
        () =>
          pods().every(
            (pod) =>
              pod?.ready &&
              !pod.deleting &&
              pod.containers.some(({ name }) => name === 'agent') === (chart === 'quorate'),
          ),
        15_000,
      ),
  };
}

/** Starts clients that use the Service of a release without TLS, and the password in its Secret if there is one. */
export async function startReleaseClients(testbed: Testbed, { image }: BitnamiRelease) {
  const { kubectl } = testbed.space;
  const path = '-o=jsonpath={.data.etcd-root-password}';
  const password = atob(await kubectl.must(['get', 'secret', NAME, '--ignore-not-found', path]));
  const variables = password === '' ? {} : { ETCDCTL_USER: `root:${password}` };
  const etcdctl = [
    'exec',
    `${NAME}-0`,
    '-c',
    'etcd',
    '--',
    'etcdctl',
    '--command-timeout=30s',
    '--dial-timeout=30s',
  ];
  const user = password === '' ? [] : [`--user=root:${password}`];
  const source = {
    image,
    hasBash: true as const,
    rootAccess: { variables, volumes: [], volumeMounts: [] },
    etcdctl: (...args: string[]) => kubectl.must([...etcdctl, ...user, ...args]),
  };
  if (password !== '') {
    assert.match(await source.etcdctl('auth', 'status'), /Status: true/);
  }
  return startClients(testbed, source, [`http://${NAME}:2379`]);
}
