/** Installs the etcd chart as the dependency of a parent chart, as a user who has permissions in only one namespace. */

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ETCD_CHART } from '../../../scripts/generate-etcd-chart.ts';
import { ensureGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../../scripts/tools/go-tools.ts';
import { ordinalsOf } from '../../../src/model/member-names-and-urls.ts';
import { createKubectl } from './kubectl.ts';
import { applyS3Credentials, startS3Store } from './s3-store.ts';
import { seconds } from './seconds.ts';
import type { Testbed } from './testbed.ts';

const USER = 'tenant';
const RELEASE = 'shop';
export const NAME = `${RELEASE}-etcd`;
const TIMEOUT_SECONDS = 300;

export type HelmRelease = Awaited<ReturnType<typeof openRelease>>;

export async function openRelease(testbed: Testbed) {
  const { space, facts, folder, signal, note } = testbed;
  const { kubectl, view, namespace } = space;
  await kubectl.must(['create', 'rolebinding', USER, '--clusterrole=admin', `--user=${USER}`]);
  const chart = join(folder, 'parent');
  mkdirSync(chart);
  cpSync(join(import.meta.dirname, '..', '..', '..', ETCD_CHART), join(chart, 'charts', 'etcd'), {
    recursive: true,
  });
  writeFileSync(
    join(chart, 'Chart.yaml'),
    JSON.stringify({
      apiVersion: 'v2',
      name: 'parent',
      version: '1.0.0',
      dependencies: [{ name: 'etcd', version: '*' }],
    }),
  );
  const [, repository, tag] = /^(.*):([^:]*)$/.exec(facts.image) ?? [];
  let values: object = { agent: { image: { repository, tag } } };
  // Helm is run like kubectl: both have the flag --namespace.
  const program = createKubectl(await ensureGoTool(HELM), namespace, signal);
  const options = () => ({ input: JSON.stringify({ etcd: values }), timeoutMs: TIMEOUT_SECONDS * 1_200 });
  const run = (...args: string[]) => program.run([`--kube-as-user=${USER}`, ...args], options());
  const helm = (...args: string[]) => program.must([`--kube-as-user=${USER}`, ...args], options());
  const waiting = ['--wait', '--wait-for-jobs', `--timeout=${TIMEOUT_SECONDS}s`];
  const upgrade = ['upgrade', '--install', RELEASE, chart, '--values=-', ...waiting];
  const change = (changes: object): void => {
    values = { ...values, ...changes };
  };
  const secret = async (name: string, key: string) =>
    atob(JSON.parse(await kubectl.must(['get', 'secret', name, '-o=json'])).data[key]);
  const untilReady = (size: number) =>
    view.until(`${size} members are ready`, () =>
      ordinalsOf(9).every((ordinal) => {
        const pod = view.pod(`${NAME}-${ordinal}`);
        return ordinal < size ? pod?.ready && !pod.deleting : pod === undefined;
      }),
    );
  return {
    ...{ helm, run, secret, change, untilReady },
    release: RELEASE,
    /** Merges `changes` into the values, and installs or upgrades with one command. */
    apply: async (changes: object) => {
      change(changes);
      const startedMs = performance.now();
      await helm(...upgrade);
      note(`${JSON.stringify(changes).slice(0, 100)}: ${seconds(performance.now() - startedMs)}`);
    },
    /** Expects Helm to fail and to print the reason. The values stay as they were. */
    assertRefused: async (changes: object, reason: RegExp) => {
      const before = values;
      change(changes);
      const { code, stdout, stderr } = await run(...upgrade);
      values = before;
      assert.notEqual(code, 0);
      assert.match(stdout + stderr, reason);
    },
    template: () => helm('template', RELEASE, chart, '--values=-'),
    record: async () =>
      JSON.parse(await kubectl.must(['get', 'configmap', `${NAME}-formation`, '-o=jsonpath={.data.record}'])),
    /** Runs etcdctl as root in the first Pod, for a release without TLS. */
    etcdctl: async (...args: string[]) => {
      const user = `--user=root:${await secret(`${NAME}-connection`, 'password')}`;
      return kubectl.must(['exec', `${NAME}-0`, '-c', 'etcd', '--', 'etcdctl', user, ...args]);
    },
    uninstall: async () => {
      await helm('uninstall', RELEASE);
      await untilReady(0);
    },
    backUp: async (job: string) => {
      await kubectl.must(['create', 'job', job, `--from=cronjob/${NAME}-backup`]);
      await kubectl.must(['wait', `job/${job}`, '--for=condition=Complete', '--timeout=50s']);
    },
  };
}

/** Starts an S3 store, and returns the value `backup` for it. The schedule is never due during a test. */
export async function backupValues(testbed: Testbed): Promise<object> {
  const { credentialsSecret, ...s3 } = Object(await startS3Store(testbed));
  await applyS3Credentials(testbed.space);
  const month = ((new Date().getUTCMonth() + 6) % 12) + 1;
  return { schedule: `0 0 1 ${month} *`, s3, credentialsSecret: credentialsSecret.name };
}

/** Deletes the volume of a member together with its Pod, and waits until its replacement is ready. */
export async function loseVolume({ space: { kubectl, view } }: Testbed, pod: string): Promise<void> {
  const { uid } = view.pod(pod) ?? {};
  await kubectl.must(['delete', 'pvc', `data-${pod}`, '--wait=false']);
  await kubectl.must(['delete', 'pod', pod]);
  await view.until(`${pod} is replaced`, () => view.pod(pod)?.uid !== uid && view.pod(pod)?.ready);
}
