/**
 * A backup tool restores a namespace next to the original. The objects lose their UID, owners and status, and the
 * volumes are copied.
 */
import assert from 'node:assert/strict';
import { keysOf, put } from './support/backup-steps.ts';
import { bareContainer, barePod } from './support/bare-pod.ts';
import { e2eTest } from './support/e2e-test.ts';
import { BACKED_UP, followAdvice } from './support/restore-steps.ts';
import { applyCluster, clusterOf } from './support/test-cluster.ts';
import type { Testbed, TestNamespace } from './support/testbed.ts';
import { startWriter } from './support/writer.ts';

const VOLUME = '/var/lib/etcd';
const NODE = ['/usr/local/bin/node', '--eval'];
const PACK = `(async () => {
  const files = {};
  for (const path of fs.readdirSync('${VOLUME}', { recursive: true })) {
    if (fs.statSync('${VOLUME}/' + path).isFile() && !path.endsWith('.tmp')) {
      const chunks = await fs.createReadStream('${VOLUME}/' + path).pipe(zlib.createGzip()).toArray();
      files[path] = Buffer.concat(chunks).toString('base64');
    }
  }
  console.log(JSON.stringify(files));
})()`;
const UNPACK = `for (const [name, text] of Object.entries(JSON.parse(fs.readFileSync('/packed/files')))) {
  fs.mkdirSync(path.dirname('${VOLUME}/' + name), { recursive: true });
  fs.writeFileSync('${VOLUME}/' + name, zlib.gunzipSync(Buffer.from(text, 'base64')));
}`;

e2eTest(
  'a copy of a namespace does not affect the original, becomes independent on request, and can be deleted',
  { minutes: 12, namespaces: 2 },
  async (testbed) => {
    const [live, other] = testbed.spaces;
    assert.ok(live !== undefined && other !== undefined);
    const original = await applyCluster(testbed, { spec: { size: 3, security: {} } });
    await original.untilSettled({ size: 3 });
    await put(original, 'shop/kept', 'yes');
    for (const { name } of original.pods()) {
      await copyVolume(testbed, live, other, name);
    }
    const writer = await startWriter(original);
    await other.kubectl.must(['create', '-f', '-'], {
      input: await exportObjects(live, other, [
        'serviceaccounts,configmaps,roles,rolebindings,services,statefulsets,poddisruptionbudgets',
        '-l',
        'etcd.etcd.io/cluster=demo',
      ]),
    });
    await other.kubectl.must(['create', '-f', '-'], {
      input: await exportObjects(live, other, ['etcdclusters']),
    });
    await other.view.until('the copy exists', () => other.view.cluster('demo'));
    const copy = clusterOf(testbed, other, 'demo');
    const lost = await other.view.until('the copy reports QuorumLost', () =>
      copy.status().conditions?.find(({ type, status }) => type === 'QuorumLost' && status === 'True'),
    );
    assert.equal(lost.reason, 'DataCopied');

    await followAdvice(copy);
    await copy.untilSettled({ size: 3 });
    assert.deepEqual(await keysOf(copy, 'shop/'), BACKED_UP);
    assert.notEqual(copy.status().clusterID, original.status().clusterID);
    await writer.finish();
    await other.kubectl.must(['delete', 'etcdcluster', 'demo']);
  },
);

async function exportObjects(
  from: TestNamespace,
  to: TestNamespace,
  selection: readonly string[],
): Promise<string> {
  const { items } = JSON.parse(await from.kubectl.must(['get', ...selection, '-o', 'json']));
  for (const item of items) {
    const { name, labels, annotations, finalizers } = item.metadata;
    Object.assign(item, { metadata: { name, labels, annotations, finalizers }, status: undefined });
    if (item.kind === 'Service' && item.spec.clusterIP !== 'None') {
      Object.assign(item.spec, { clusterIP: undefined, clusterIPs: undefined });
    }
    for (const subject of item.subjects ?? []) {
      subject.namespace = to.namespace;
    }
  }
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

async function copyVolume(
  { facts }: Testbed,
  from: TestNamespace,
  to: TestNamespace,
  pod: string,
): Promise<void> {
  const files = await from.kubectl.must(['exec', pod, '-c', 'agent', '--', ...NODE, PACK]);
  const { metadata, spec } = JSON.parse(await from.kubectl.must(['get', 'pvc', `data-${pod}`, '-o', 'json']));
  const name = `unpack-${pod}`;
  const volumeMounts = [
    { name: 'data', mountPath: VOLUME },
    { name: 'packed', mountPath: '/packed' },
  ];
  const items = [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: metadata.name, labels: metadata.labels },
      spec: { ...spec, volumeName: undefined },
    },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { files } },
    barePod(name, {
      containers: [{ ...bareContainer('unpack', facts.image, [...NODE, UNPACK]), volumeMounts }],
      volumes: [
        { name: 'data', persistentVolumeClaim: { claimName: metadata.name } },
        { name: 'packed', configMap: { name } },
      ],
    }),
  ];
  await to.kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
  await to.kubectl.must(['wait', `pod/${name}`, '--for=jsonpath={.status.phase}=Succeeded', '--timeout=50s']);
  await to.kubectl.must(['delete', `pod/${name}`]);
}
