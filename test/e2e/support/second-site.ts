/** A second Kubernetes cluster, an object store that both clusters reach, and an address that follows the active site. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { PutBucketPolicyCommand, S3Client } from '@aws-sdk/client-s3';
import { readSettings } from '../../../scripts/e2e/e2e-settings.ts';
import { installOperator } from '../../../scripts/e2e/install-operator.ts';
import { provideEtcd, provideImage } from '../../../scripts/e2e/load-images.ts';
import { ensureGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { VERSITYGW } from '../../../scripts/tools/go-tools.ts';
import { findFreePort } from '../../../src/jobs/restore/temporary-etcd.ts';
import { untilAccepted } from '../../contract/until-accepted.ts';
import { certificatesBinding } from './certificates-binding.ts';
import { createKubectl } from './kubectl.ts';
import type { Testbed } from './testbed.ts';

export const KUBE = process.env['QUORATE_E2E_KUBE'];
const run = promisify(execFile);

/** Starts a cluster of one node with the operator, and with a namespace that has the name of the test's. */
export async function startCluster({ t, facts, folder, space, signal }: Testbed) {
  const states = dirname(process.env['KUBE_STATE'] ?? '');
  const id = [...'123456789'].find(
    (each) => !existsSync(join(states, each)) && !existsSync(`/sys/class/net/qk${each}`),
  );
  assert.ok(id !== undefined, 'all cluster IDs are in use');
  const command = (name: string): string => {
    const path = join(dirname(folder), `site-${id}-${name}`);
    const script = `#!/bin/sh\nKUBE_ID=${id} KUBE_STATE='${join(states, id)}' exec '${KUBE}/${name}' "$@"\n`;
    writeFileSync(path, script, { mode: 0o755 });
    return path;
  };
  const [up, down] = [command('up'), command('down')];
  t.after(() => run(down, ['--purge']));
  const kubeconfig = /KUBECONFIG=['"]?([^'"\n]+)/.exec((await run(up)).stdout)?.[1] ?? '';
  const program = command('kubectl');
  const variables = {
    KUBECONFIG: kubeconfig,
    QUORATE_E2E_KUBECTL: program,
    QUORATE_E2E_LOAD_IMAGE: command('load-image'),
  };
  const settings = readSettings(variables, true);
  assert.ok(!('problems' in settings));
  const image = provideImage(settings, join(facts.program, '..', '..', '..'));
  await provideEtcd(settings, join(folder, 'images'));
  const { deployment = assert.fail() } = installOperator(settings, image);
  const kubectl = createKubectl(program, space.namespace, signal);
  await kubectl.must(['create', 'namespace', space.namespace]);
  await kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify(certificatesBinding(space.namespace, deployment)),
  });
  return { kubeconfig, kubectl, kill: () => run(down), boot: () => run(up) };
}

const WRITER = { accessKeyId: 'tester', secretAccessKey: 'tester-secret' };
const READER = { accessKeyId: 'reader', secretAccessKey: 'reader-secret' };

/** Starts an S3 server on loopback. */
export async function startSharedStore(testbed: Testbed) {
  const { t, folder, signal } = testbed;
  const [program, root, port] = [await ensureGoTool(VERSITYGW), join(folder, 's3'), await findFreePort()];
  const [address, endpoint] = ['127.0.0.1', `http://127.0.0.1:${port}`];
  mkdirSync(join(root, 'etcd-backups'), { recursive: true });
  const identity = ['--access', WRITER.accessKeyId, '--secret', WRITER.secretAccessKey];
  const server = spawn(
    program,
    ['--port', `${address}:${port}`, ...identity, '--iam-dir', folder, 'posix', root],
    { stdio: 'ignore' },
  );
  t.after(() => void server.kill('SIGKILL'));
  await untilAccepted(address, port, signal);
  const reader = ['--access', READER.accessKeyId, '--secret', READER.secretAccessKey, '--role', 'user'];
  await run(program, ['admin', ...identity, '--endpoint-url', endpoint, 'create-user', ...reader]);
  const client = new S3Client({ endpoint, credentials: WRITER, region: 'us-east-1', forcePathStyle: true });
  t.after(() => client.destroy());
  const allowReading = (Bucket: string) => {
    const Resource = [`arn:aws:s3:::${Bucket}`, `arn:aws:s3:::${Bucket}/*`];
    const Statement = [
      { Effect: 'Allow', Principal: ['reader'], Action: ['s3:ListBucket', 's3:GetObject'], Resource },
    ];
    return client.send(new PutBucketPolicyCommand({ Bucket, Policy: JSON.stringify({ Statement }) }));
  };
  await allowReading('etcd-backups');
  const variablesOf = ({ accessKeyId, secretAccessKey }: typeof WRITER) => ({
    'export AWS_REGION': 'us-east-1',
    'export AWS_ACCESS_KEY_ID': accessKeyId,
    'export AWS_SECRET_ACCESS_KEY': secretAccessKey,
  });
  return {
    writer: variablesOf(WRITER),
    reader: variablesOf(READER),
    /** Returns the URL of the store for a cluster. Its Pods reach this machine only at the address of its API server. */
    endpointFor: async (kubeconfig: string) => {
      const [, host = assert.fail()] =
        /server: "?https:\/\/([\d.]+)/.exec(readFileSync(kubeconfig, 'utf8')) ?? [];
      const forwarder = await startForwarder(testbed, host, port);
      forwarder.pointTo(address);
      return `http://${forwarder.address}`;
    },
    /** Copies the objects that `filter` accepts into a new bucket. */
    replicate: (bucket: string, filter: (path: string) => boolean) => {
      cpSync(join(root, 'etcd-backups'), join(root, bucket), { recursive: true, filter });
      return allowReading(bucket);
    },
    directory: join(root, 'etcd-backups'),
  };
}

/** Forwards connections to `port` of another host. Like a lost region, it does not answer while there is no host. */
export async function startForwarder({ t }: Testbed, listenHost: string, port: number) {
  let host: string | undefined;
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    const pair = host === undefined ? [socket] : [socket, socket.pipe(connect(port, host))];
    pair[1]?.pipe(socket);
    for (const each of pair) {
      sockets.add(each);
      each
        .on('error', () => undefined)
        .on('close', () => sockets.delete(each) && pair.map((other) => other.destroy()));
    }
  }).listen(0, listenHost);
  const pointTo = (next: string | undefined): void => {
    host = next;
    for (const socket of sockets) {
      socket.destroy();
    }
  };
  t.after(() => {
    pointTo(undefined);
    server.close();
  });
  await once(server, 'listening');
  return { address: `${listenHost}:${(server.address() as AddressInfo).port}`, pointTo };
}

/** The reason for a lenient namespace. */
export const OUTSIDE_STORE = 'the proxy of a strict namespace denies the store outside the cluster';
