/** The operator next to the policies and objects of other owners. The gate runs this file on several Kubernetes versions. */

import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import type { ResourceType } from '../../src/adapters/kube/resource-type.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { valueAt } from '../../src/api/validation/value-at-field-path.ts';
import {
  APPLIED_KINDS,
  CLAIM,
  DEPLOYMENT,
  JOB,
  SECRET,
} from '../../src/resources/kubernetes-resource-kinds.ts';
import { createDriver } from './backup-restore-steps.ts';
import { createCluster } from './cluster-handle.ts';
import { eventsOf, untilEvent } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();
const OWN = '/apis/etcd.etcd.io/v1alpha1';
const BATCH = '/apis/batch/v1';
const NETWORKING = '/apis/networking.k8s.io/v1';
const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const BACKUP = { clusterName: 'demo', storageType: 'Local', local: { claimName: 'backups' } } as const;
const SCHEDULE = { ...BACKUP, schedule: '0 3 * * *', timeZone: 'Europe/Berlin', continuous: {} };
const DRY_RUN = { clusterName: 'demo', backupName: 'nightly', restoreType: 'Replace', dryRun: true } as const;

async function openCluster(t: TestContext, spec: EtcdClusterSpec = {}) {
  const namespace = await testbed.namespace();
  const operator = startOperator(t, testbed, { namespaces: [namespace] });
  const send = async (
    method: 'GET' | 'POST' | 'PATCH' | 'DELETE',
    group: string,
    path: string,
    body?: object,
  ) => {
    const options = method === 'PATCH' ? { contentType: 'application/merge-patch+json' } : {};
    const answer = await testbed
      .client()
      .send(method, `${group}/namespaces/${namespace}/${path}`, body, options);
    assert.ok(answer.status < 300, JSON.stringify(answer.body));
    return Object(answer.body);
  };
  const cluster = await createCluster(testbed, namespace, 'demo', { size: 1, ...spec });
  return { cluster, operator, send, driver: createDriver(testbed, namespace) };
}

const mentions = (pattern: RegExp) => (object: unknown) =>
  pattern.test(JSON.stringify(valueAt(object, 'status')));

/** Returns the metadata of an object and of all its templates. */
function metadataIn(value: unknown): readonly unknown[] {
  return Object.entries(typeof value === 'object' ? (value ?? {}) : {}).flatMap(([key, field]) =>
    key === 'metadata' ? [field] : metadataIn(field),
  );
}

it('every generated object is accepted, and has the common labels and annotations', async (t) => {
  const commonMetadata = { labels: { team: 'shop' }, annotations: { contact: 'on call' } };
  const { cluster, driver } = await openCluster(t, {
    commonMetadata,
    connectionSecret: {},
    security: { networkPolicy: true },
    maintenance: { defrag: { schedule: '0 4 * * *' } },
  });
  await cluster.untilSettled();
  await driver.make('EtcdBackup', 'nightly', { ...SCHEDULE, drill: { schedule: '0 5 * * *' } });
  await driver.make('EtcdBackup', 'once', BACKUP);
  await driver.make('EtcdRestore', 'dry', DRY_RUN);
  await driver.until(BATCH, 'cronjobs', 'nightly-drill');
  await driver.until(BATCH, 'jobs', 'once-backup');
  await driver.until(BATCH, 'jobs', 'dry-restore');
  await driver.until('/api/v1', 'secrets', 'demo-connection');

  for (const type of [...APPLIED_KINDS, JOB, DEPLOYMENT, CLAIM, SECRET] as readonly ResourceType[]) {
    const listed = await testbed.api().list(type, { namespace: cluster.namespace, limit: 50 }, t.signal);
    assert.ok(listed.kind === 'done' && listed.value.items.length > 0, type.kind);
    for (const metadata of metadataIn(listed.value.items)) {
      const found = [valueAt(metadata, 'labels.team'), valueAt(metadata, 'annotations.contact')];
      assert.deepEqual(found, ['shop', 'on call'], `${type.kind}: ${JSON.stringify(metadata).slice(0, 300)}`);
    }
  }

  await cluster.edit({ spec: { commonMetadata: { labels: { team: 'mall' } } } });
  const existing = {
    configmaps: 'demo-formation',
    secrets: 'demo-connection',
    persistentvolumeclaims: 'data-demo-0',
    services: 'demo-peer',
  };
  for (const [plural, name] of Object.entries(existing)) {
    await driver.until(
      '/api/v1',
      plural,
      name,
      (object) => valueAt(object, 'metadata.labels.team') === 'mall',
    );
  }
});

it('the status names a misspelled field of the Pod, which the API server rejects with 500', async (t) => {
  const { cluster } = await openCluster(t, { podTemplate: { spec: { runtimeClass: 'sandboxed' } } });
  await cluster.until('refused', mentions(/runtimeClass: field not declared in schema.*Correct or remove/));
});

it('the status names an admission webhook that keeps failing', async (t) => {
  const { cluster } = await openCluster(t);
  await cluster.untilSettled();
  const webhook = {
    name: 'broken.quorate.test',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { service: { namespace: cluster.namespace, name: 'missing' } },
    rules: [
      {
        apiGroups: ['networking.k8s.io'],
        apiVersions: ['v1'],
        operations: ['CREATE'],
        resources: ['networkpolicies'],
      },
    ],
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': cluster.namespace } },
  };
  const client = testbed.client();
  await client.send('POST', '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
    metadata: { name: cluster.namespace },
    webhooks: [webhook],
  });
  const probe = () =>
    client.send('POST', `${NETWORKING}/namespaces/${cluster.namespace}/networkpolicies?dryRun=All`, {
      metadata: { name: 'probe' },
    });
  while ((await probe()).status !== 500) {
    t.signal.throwIfAborted();
  }

  await cluster.edit({ spec: { security: { networkPolicy: true } } });
  await cluster.until(
    'failing',
    mentions(/A request keeps failing: NetworkPolicy demo.*broken\.quorate\.test/),
  );
});

it('backups and restores neither change, use nor delete the objects of another owner', async (t) => {
  const { cluster, driver, send } = await openCluster(t);
  await cluster.untilSettled();
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'mine', image: 'mine' }] } };
  const role = await send('POST', RBAC, 'roles', { metadata: { name: 'nightly-backup' } });
  const job = await send('POST', BATCH, 'jobs', { metadata: { name: 'dry-restore' }, spec: { template } });

  await driver.make('EtcdBackup', 'nightly', SCHEDULE);
  await driver.until(OWN, 'etcdbackups', 'nightly', mentions(/Role nightly-backup.*NameTaken/));
  await driver.make('EtcdRestore', 'dry', DRY_RUN);
  await driver.until(OWN, 'etcdrestores', 'dry', mentions(/Job dry-restore.*NameTaken/));
  await driver.remove('EtcdRestore', 'dry');
  await driver.untilGone(OWN, 'etcdrestores', 'dry');

  assert.deepEqual(await send('GET', RBAC, 'roles/nightly-backup'), role);
  assert.deepEqual(await send('GET', BATCH, 'jobs/dry-restore'), job);
  assert.doesNotMatch(JSON.stringify(await send('GET', RBAC, 'rolebindings')), /nightly-backup/);
});

it('a reverted edit is reported with its author, even if no operator saw it happen', async (t) => {
  const { cluster, operator, send } = await openCluster(t);
  await cluster.untilSettled();
  await operator.stop();
  await send('PATCH', '/api/v1', 'services/demo-client?fieldManager=mesh', {
    metadata: { labels: { mesh: 'on' } },
  });
  await send('PATCH', '/apis/apps/v1', 'statefulsets/demo?fieldManager=downscaler', {
    spec: { replicas: 0 },
  });

  startOperator(t, testbed, { namespaces: [cluster.namespace] });
  await untilEvent(testbed, cluster, 'EditReverted');
  const reverted = (await eventsOf(testbed.client(), cluster)).filter(
    ({ reason }) => reason === 'EditReverted',
  );
  assert.match(
    reverted.map(({ message }) => message).join(),
    /^Reverted an edit of StatefulSet demo by downscaler: [^:]*spec\.replicas[^:]*$/,
  );
  assert.equal((await send('GET', '/api/v1', 'services/demo-client')).metadata.labels.mesh, 'on');
});

it('a Service loses its IP family policy with the spec, but keeps the policy of another tool', async (t) => {
  const { cluster, driver, send } = await openCluster(t);
  const dualStack = { spec: { ipFamilyPolicy: 'PreferDualStack' } };
  const untilService = (name: string, path: string, value: string) =>
    driver.until(
      '/api/v1',
      'services',
      name,
      (service) => valueAt(service, 'metadata.name') === name && valueAt(service, path) === value,
    );
  await cluster.untilSettled();

  await send('PATCH', '/api/v1', 'services/demo-client?fieldManager=mesh', dualStack);
  await cluster.edit({ spec: { clientService: { annotations: { applied: 'again' } } } });
  await untilService('demo-client', 'metadata.annotations.applied', 'again');
  assert.equal((await send('GET', '/api/v1', 'services/demo-client')).spec.ipFamilyPolicy, 'PreferDualStack');

  for (const ipFamilyPolicy of ['SingleStack', 'PreferDualStack', null]) {
    await cluster.edit({ spec: { ipFamilyPolicy } });
    for (const name of ['demo-client', 'demo-peer']) {
      await untilService(name, 'spec.ipFamilyPolicy', ipFamilyPolicy ?? 'SingleStack');
    }
  }
});

it('the members have egress rules only while another policy restricts their egress', async (t) => {
  const { driver, send } = await openCluster(t, { security: { networkPolicy: true } });
  const untilTypes = (types: string) =>
    driver.until(
      NETWORKING,
      'networkpolicies',
      'demo',
      (policy) =>
        valueAt(policy, 'metadata.name') === 'demo' && String(valueAt(policy, 'spec.policyTypes')) === types,
    );

  await untilTypes('Ingress');
  await send('POST', NETWORKING, 'networkpolicies', {
    metadata: { name: 'deny' },
    spec: { policyTypes: ['Egress'] },
  });
  await untilTypes('Ingress,Egress');
  await send('DELETE', NETWORKING, 'networkpolicies/deny');
  await untilTypes('Ingress');
});

for (const [mode, isTied] of [
  ['ReadWriteOnce', true],
  ['ReadWriteMany', false],
] as const) {
  it(`the Pods that mount a ${mode} store ${isTied ? 'share a node' : 'run anywhere'}`, async (t) => {
    const { cluster, driver, send } = await openCluster(t);
    await cluster.untilSettled();
    await send('POST', '/api/v1', 'persistentvolumeclaims', {
      metadata: { name: 'backups' },
      spec: { accessModes: [mode], resources: { requests: { storage: '1Gi' } } },
    });
    await driver.make('EtcdBackup', 'nightly', SCHEDULE);
    await driver.make('EtcdRestore', 'dry', DRY_RUN);
    await driver.until('/apis/apps/v1', 'deployments', 'nightly-archive');
    await driver.until(BATCH, 'jobs', 'dry-restore');

    const archive = (await send('GET', '/apis/apps/v1', 'deployments/nightly-archive')).spec;
    const jobs = [
      (await send('GET', BATCH, 'cronjobs/nightly')).spec.jobTemplate.spec,
      (await send('GET', BATCH, 'jobs/dry-restore')).spec,
    ];
    for (const { template } of [archive, ...jobs]) {
      const [term] = template.spec.affinity?.podAffinity.requiredDuringSchedulingIgnoredDuringExecution ?? [];
      assert.equal(term !== undefined, isTied);
      assert.partialDeepStrictEqual(archive.template.metadata.labels, term?.labelSelector.matchLabels ?? {});
    }
  });
}
