import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { recognizeSource } from '../../../src/plugin/migrate/recognize-source.ts';
import type { AnyLiveObject } from '../../support/any-object.ts';

type Container = {
  readonly image?: string;
  readonly args?: readonly string[];
  readonly env?: readonly object[];
};

function recognize(
  container: Container,
  metadata: object | undefined,
  spec: object = { subdomain: 'peers' },
) {
  const anObject = (fields: object) => ({
    namespace: 'shop',
    name: 'etcd',
    uid: '1',
    resourceVersion: '1',
    ...fields,
  });
  const pod: AnyLiveObject = {
    metadata: anObject({ name: 'etcd-0' }),
    spec: { ...spec, containers: [{ name: 'etcd', ...container }] },
    status: { podIP: '2001:db8::1' },
  };
  return recognizeSource({ pod, workload: metadata && { metadata: anObject(metadata) } }, 'kubectl');
}

describe('the source of a migration', () => {
  it('is recognized as the Bitnami chart, with its password and its timeouts', () => {
    const env = [
      {
        name: 'ETCD_ROOT_PASSWORD',
        valueFrom: { secretKeyRef: { name: 'etcd', key: 'etcd-root-password' } },
      },
      { name: 'ETCD_ELECTION_TIMEOUT', value: '2500' },
    ];
    const { manager, connection, flagOf } = recognize({ image: 'bitnamilegacy/etcd:3.5', env }, {});
    assert.equal(manager, 'the Bitnami chart');
    assert.deepEqual(connection.rootPasswordSecret, { name: 'etcd', key: 'etcd-root-password' });
    assert.deepEqual(connection.endpoints, ['http://etcd-0.peers.shop.svc:2379']);
    assert.equal(flagOf('election-timeout'), '2500');
  });

  it('is recognized as kamaji-etcd, and is dialed under the name in its certificate', () => {
    const args = [
      '--cert-file=/pki/server.pem',
      '--advertise-client-urls=https://$(POD).peers.$(NAMESPACE).svc.example.org:2379',
    ];
    const { manager, connection } = recognize({ args }, { labels: { 'helm.sh/chart': 'kamaji-etcd-0.9.0' } });
    assert.equal(manager, 'the kamaji-etcd chart');
    assert.deepEqual(connection.endpoints, ['https://etcd-0.peers.shop.svc.example.org:2379']);
  });

  it('is recognized by its owner, whose operator must be stopped', () => {
    const ownerReferences = [{ apiVersion: 'druid.gardener.cloud/v1alpha1', kind: 'Etcd' }];
    const { manager, stopManager } = recognize({}, { ownerReferences });
    assert.equal(manager, 'etcd-druid');
    assert.match(stopManager.flatMap(({ commands }) => commands).join(), /--replicas=0/);
  });

  it('is dialed by address and port if its Pod has no DNS name', () => {
    const args = ['--peer-auto-tls', '--listen-client-urls', 'http://0.0.0.0:4001'];
    const { connection } = recognize({ args }, undefined, {});
    assert.deepEqual(
      [connection.endpoints, connection.hasPeerAutoTls],
      [['http://[2001:db8::1]:4001'], true],
    );
  });

  it('gets commands that suspend Argo CD and Flux, with the names quoted', () => {
    const { stopManager } = recognize(
      {},
      {
        annotations: { 'argocd.argoproj.io/tracking-id': 'my shop:apps/StatefulSet:shop/etcd' },
        labels: { 'helm.toolkit.fluxcd.io/name': 'etcd', 'helm.toolkit.fluxcd.io/namespace': 'shop' },
      },
    );
    assert.deepEqual(stopManager[0]?.commands, [
      "argocd app set 'my shop' --sync-policy none",
      'flux suspend helmrelease etcd --namespace shop',
    ]);
  });
});
