/** Installs the etcd chart as the dependency of a parent chart, as a user who has permissions in only one namespace. */

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ETCD_CHART } from '../../../scripts/generate-etcd-chart.ts';
import { ensureGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { HELM, HELM_3 } from '../../../scripts/tools/go-tools.ts';
import { ordinalsOf } from '../../../src/model/member-names-and-urls.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import type { AnyModel } from '../../support/any-object.ts';
import { currentRelease, type Release } from './earlier-release.ts';
import { createKubectl } from './kubectl.ts';
import { applyS3Credentials, startS3Store } from './s3-store.ts';
import { seconds } from './seconds.ts';
import type { Testbed } from './testbed.ts';

const USER = 'tenant';
const RELEASE = 'shop';
export const NAME = `${RELEASE}-etcd`;
const TIMEOUT_SECONDS = 300;
const IS_HELM_3 = process.env['QUORATE_E2E_HELM'] === '3';
const POLL_MS = 500;

/** The flag that rolls a failed upgrade back. */
export const ATOMIC = IS_HELM_3 ? '--atomic' : '--rollback-on-failure';
export const FORCE = IS_HELM_3 ? ['--force'] : ['--force-replace', '--server-side=false'];

export type HelmRelease = Awaited<ReturnType<typeof openRelease>>;

export async function openRelease(testbed: Testbed) {
  const { space, folder, signal, note } = testbed;
  const { kubectl, namespace } = space;
  await kubectl.must(['create', 'rolebinding', USER, '--clusterrole=admin', `--user=${USER}`]);
  const chart = join(folder, 'parent');
  let values: object = writeParentChart(chart, currentRelease(testbed));
  // Helm is run like kubectl: both have the flag --namespace.
  const program = createKubectl(await ensureGoTool(IS_HELM_3 ? HELM_3 : HELM), namespace, signal);
  const options = () => ({ input: JSON.stringify({ etcd: values }), timeoutMs: TIMEOUT_SECONDS * 1_200 });
  const run = (...args: string[]) => program.run([`--kube-as-user=${USER}`, ...args], options());
  const helm = (...args: string[]) => program.must([`--kube-as-user=${USER}`, ...args], options());
  const waiting = ['--wait', '--wait-for-jobs', `--timeout=${TIMEOUT_SECONDS}s`];
  const upgrade = ['upgrade', '--install', RELEASE, chart, '--values=-', ...waiting];
  const change = (changes: object): void => {
    values = { ...values, ...changes };
  };
  const steps = clusterStepsOf(testbed);
  return {
    ...steps,
    helm,
    run,
    change,
    values: (): AnyModel => values,
    /** Makes later upgrades use the chart and the image of another release of quorate. */
    use: (release: Release) => change(writeParentChart(chart, release)),
    /** Adds objects to the parent chart. */
    bundle: (...objects: object[]) =>
      writeFileSync(
        join(chart, 'templates', 'all.yaml'),
        objects.map((each) => JSON.stringify(each)).join('\n---\n'),
      ),
    history: async (): Promise<{ revision: number; status: string }[]> =>
      JSON.parse(await helm('history', RELEASE, '--output=json')),
    release: RELEASE,
    /** Merges `changes` into the values, and installs or upgrades with one command. */
    apply: async (changes: object) => {
      change(changes);
      const startedMs = performance.now();
      await helm(...upgrade);
      note(`${JSON.stringify(changes).slice(0, 100)}: ${seconds(performance.now() - startedMs)}`);
    },
    /** Expects Helm to fail and to print the reason. The values stay as they were. */
    assertRefused: async (changes: object, reason: RegExp, ...flags: string[]) => {
      const before = values;
      change(changes);
      const { code, stdout, stderr } = await run(...upgrade, ...flags);
      values = before;
      assert.notEqual(code, 0);
      assert.match(stdout + stderr, reason);
    },
    template: () => helm('template', RELEASE, chart, '--values=-'),
    uninstall: async () => {
      await helm('uninstall', RELEASE);
      await steps.untilReady(0);
    },
  };
}

/** Returns the values that select the image of `release`. */
function writeParentChart(chart: string, { image, manifests }: Release): object {
  const dependency = join(chart, 'charts', 'etcd');
  rmSync(dependency, { recursive: true, force: true });
  cpSync(join(manifests, '..', ETCD_CHART), dependency, { recursive: true });
  mkdirSync(join(chart, 'templates'), { recursive: true });
  const dependencies = [{ name: 'etcd', version: '*' }];
  writeFileSync(
    join(chart, 'Chart.yaml'),
    JSON.stringify({ apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies }),
  );
  const [, repository, tag] = /^(.*):([^:]*)$/.exec(image) ?? [];
  return { agent: { image: { repository, tag } } };
}

function clusterStepsOf({ space: { kubectl, view }, signal }: Testbed) {
  const secret = async (name: string, key: string): Promise<string> =>
    atob(JSON.parse(await kubectl.must(['get', 'secret', name, '-o=json'])).data[key] ?? '');
  const etcdctl = ['exec', `${NAME}-0`, '-c', 'etcd', '--', 'etcdctl'];
  /** Asks each of three members from its own Pod, because DNS caches may still have the addresses of replaced Pods. */
  const statuses = async () => {
    const user = `--user=root:${await secret(`${NAME}-connection`, 'password')}`;
    const status = ['-c', 'etcd', '--', 'etcdctl', user, 'endpoint', 'status', '--write-out=json'];
    const outputs = await Promise.all(
      ordinalsOf(3).map((ordinal) => kubectl.must(['exec', `${NAME}-${ordinal}`, ...status])),
    );
    return outputs.map((output) => JSON.parse(output)[0].Status);
  };
  return {
    secret,
    untilReady: (size: number) =>
      view.until(`${size} members are ready`, () =>
        ordinalsOf(9).every((ordinal) => {
          const pod = view.pod(`${NAME}-${ordinal}`);
          return ordinal < size ? pod?.ready && !pod.deleting : pod === undefined;
        }),
      ),
    /** Polls, because the tests do not watch Secrets. */
    untilPublished: async (password: string) => {
      while ((await secret(`${NAME}-connection`, 'password')) !== password) {
        await pause(POLL_MS, signal);
      }
    },
    /** Returns whether etcd serves a client with this password, or without one. */
    accepts: async (password?: string) =>
      (await kubectl.run([...etcdctl, ...(password ? [`--user=root:${password}`] : []), 'get', 'any']))
        .code === 0,
    setupJobs: async () => (await kubectl.must(['get', 'jobs', '-o=name'])).match(/\S+-setup-\S+/g) ?? [],
    record: async () =>
      JSON.parse(await kubectl.must(['get', 'configmap', `${NAME}-formation`, '-o=jsonpath={.data.record}'])),
    /** Runs etcdctl as root in the first Pod, for a release without TLS. */
    etcdctl: async (...args: string[]) => {
      const password = await secret(`${NAME}-connection`, 'password');
      return kubectl.must([...etcdctl, ...(password ? [`--user=root:${password}`] : []), ...args]);
    },
    statuses,
    versions: async () => [...new Set((await statuses()).map(({ version }) => version))],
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
