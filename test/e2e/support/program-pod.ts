/** Runs a test program in a Pod, as a client of a cluster. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { bareContainer, barePod } from './bare-pod.ts';
import { clientSecretFor } from './nameless-client.ts';
import { ETCD_USER, userSecretOf } from './security-mode.ts';
import type { ClusterRef, TestCluster } from './test-cluster.ts';

export type ProgramPod = {
  readonly pod: string;
  /** The program, followed by its imports. The paths are relative to this directory. */
  readonly files: readonly [string, ...string[]];
  readonly environment?: Readonly<Record<string, string>>;
  /** The path of the readiness probe. */
  readonly probePath: string;
  /** Nodes on which the Pod must not run. */
  readonly notOn?: readonly string[];
  /** A connection Secret, from which the program takes its address and its credentials. */
  readonly connection?: string | undefined;
};

/** The port on which the programs listen. */
export const PROGRAM_PORT = 8080;
const FOLDER = '/work';
const TLS_FOLDER = '/tls';

/** The path of the ledger of acknowledged writes, for `programFiles`. */
export const LEDGER_FILE = '../../../src/playground/demo/write-ledger.ts';

/** Returns the data of a ConfigMap with `files`. A ConfigMap has no directories, so they are removed from the imports. */
export function programFiles(files: readonly string[]): Readonly<Record<string, string>> {
  const textOf = (file: string): string =>
    readFileSync(join(import.meta.dirname, file), 'utf8').replaceAll(/from '\.[^']*\//g, "from './");
  return Object.fromEntries(files.map((file) => [basename(file), textOf(file)]));
}

/** Starts the Pod and waits until it is ready. */
export async function startProgram({ testbed, space, name }: ClusterRef, program: ProgramPod): Promise<void> {
  const { pod, files } = program;
  const scripts = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: pod },
    data: programFiles(files),
  };
  const tlsSecret = program.connection ?? (await clientSecretFor(space, name));
  const items = [scripts, podOf(program, testbed.facts.image, name, tlsSecret)];
  await space.kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
  await space.view.until(`Pod ${pod} runs`, () => space.view.pod(pod)?.ready);
}

/** Gives the test programs new certificates immediately. A re-created cluster has a new CA. */
export async function renewCertificates({ space, name }: Pick<TestCluster, 'space' | 'name'>): Promise<void> {
  await clientSecretFor(space, name);
  // A kubelet refreshes Secret volumes whenever the Pod changes, and otherwise only after a minute or two.
  const annotation = `quorate.test/renewed=${Date.now()}`;
  await space.kubectl.must(['annotate', 'pods', '--selector=quorate.test/helper', '--overwrite', annotation]);
}

function podOf(
  { pod, files, environment = {}, probePath, notOn = [], connection }: ProgramPod,
  image: string,
  cluster: string,
  tlsSecret: string,
): unknown {
  const password = { secretKeyRef: { name: userSecretOf(cluster), key: 'password', optional: true } };
  const fromConnection = Object.entries({
    HOST: 'address',
    ETCD_USER: 'username',
    ETCD_PASSWORD: 'password',
  }).map(([name, key]) => ({
    name,
    valueFrom: { secretKeyRef: { name: connection, key, optional: true } },
  }));
  const ownUser = [
    { name: 'ETCD_USER', value: ETCD_USER },
    { name: 'ETCD_PASSWORD', valueFrom: password },
  ];
  return barePod(pod, {
    containers: [
      {
        ...bareContainer(pod, image, ['/usr/local/bin/node', `${FOLDER}/${files[0]}`]),
        env: [
          { name: 'PORT', value: String(PROGRAM_PORT) },
          { name: 'TLS_FOLDER', value: TLS_FOLDER },
          ...(connection === undefined ? ownUser : fromConnection),
          ...Object.entries(environment).map(([key, value]) => ({ name: key, value })),
        ],
        readinessProbe: { httpGet: { path: probePath, port: PROGRAM_PORT }, periodSeconds: 1 },
        volumeMounts: [
          { name: 'scripts', mountPath: FOLDER, readOnly: true },
          { name: 'tls', mountPath: TLS_FOLDER, readOnly: true },
        ],
      },
    ],
    volumes: [
      { name: 'scripts', configMap: { name: pod } },
      // The Secret does not exist without TLS. If it is created later, the kubelet mounts it.
      { name: 'tls', secret: { secretName: tlsSecret, optional: true } },
    ],
    ...(notOn.length === 0 ? {} : { affinity: awayFrom(notOn) }),
  });
}

function awayFrom(nodes: readonly string[]): unknown {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'NotIn', values: nodes }];
  return {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
    },
  };
}
