/** Makes the etcd calls of applications that are not run here, with the users of their recipes. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { DEFAULT_ETCD_VERSION } from '../../../src/model/etcd-version.ts';
import { installedEtcdctl } from '../../support/installed-etcd.ts';
import { e2eTest } from '../support/e2e-test.ts';
import type { MountedConnection } from './outside-access.ts';
import { createClusterWithUsers } from './outside-access.ts';

const CILIUM_KEYS = {
  caCertificate: 'etcd-client-ca.crt',
  certificate: 'etcd-client.crt',
  privateKey: 'etcd-client.key',
};

e2eTest(
  'the recipes for APISIX, Milvus, Kamaji, Cilium and Vault allow their calls',
  { minutes: 8 },
  async (testbed) => {
    const { t, space, signal } = testbed;
    const { cluster, mount } = await createClusterWithUsers(testbed, [
      { name: 'apisix', prefix: '/apisix', hasPassword: true },
      { name: 'milvus', hasPassword: true },
      { name: 'kamaji' },
      { name: 'cilium', connectionSecret: { keys: CILIUM_KEYS } },
      { name: 'vault', prefix: '/vault/', hasPassword: true },
    ]);
    const program = await installedEtcdctl(DEFAULT_ETCD_VERSION, signal);
    const etcdctlOf = ({ folder, values }: MountedConnection, files = ['ca.crt', 'tls.crt', 'tls.key']) => {
      const flags = [
        `--endpoints=${values['endpoint']}`,
        `--cacert=${files[0]}`,
        `--cert=${files[1]}`,
        `--key=${files[2]}`,
        ...(values['password'] === undefined ? [] : [`--user=${values['username']}:${values['password']}`]),
      ];
      return async (...args: string[]) =>
        (await promisify(execFile)(program, [...flags, ...args], { cwd: folder, signal })).stdout;
    };
    const useLeasesAndLocks = async (etcdctl: ReturnType<typeof etcdctlOf>, prefix: string) => {
      const [, lease = ''] = (await etcdctl('lease', 'grant', '60')).split(' ');
      await etcdctl('put', `${prefix}key`, 'value', `--lease=${lease}`);
      await etcdctl('lease', 'keep-alive', '--once', lease);
      assert.match(await etcdctl('get', '--prefix', prefix), /value/);
      assert.match(await etcdctl('lock', `${prefix}lock`, 'echo', 'locked'), /locked/);
    };

    await t.test('APISIX authenticates, reads and watches through the HTTP gateway', async () => {
      const { values } = await mount('demo-user-apisix-connection');
      const call = async (path: string, body: object | undefined, authorization = '') => {
        const identity = { ca: values['ca.crt'], cert: values['tls.crt'], key: values['tls.key'] };
        const outgoing = request(`${values['endpoint']}${path}`, {
          ...identity,
          method: body ? 'POST' : 'GET',
          headers: { authorization },
          signal,
          agent: false,
        });
        const [response] = await once(outgoing.end(JSON.stringify(body)), 'response');
        const [chunk] = await once(response, 'data');
        response.destroy();
        assert.equal(response.statusCode, 200, String(chunk));
        return JSON.parse(String(chunk).split('\n')[0] ?? '');
      };
      assert.match((await call('/version', undefined)).etcdcluster, /^3\./);
      const { token } = await call('/v3/auth/authenticate', {
        name: values['username'],
        password: values['password'],
      });
      const range = { key: btoa('/apisix/'), range_end: btoa('/apisix0') };
      await call('/v3/kv/put', { key: btoa('/apisix/routes/1'), value: btoa('{}') }, token);
      assert.equal((await call('/v3/kv/range', range, token)).count, '1');
      const { result } = await call('/v3/watch', { create_request: range }, token);
      assert.deepEqual([result.created, result.canceled], [true, undefined]);
    });

    await t.test('Milvus and Cilium use leases, locks and the status of a member', async () => {
      const cilium = etcdctlOf(await mount('demo-user-cilium-connection'), Object.values(CILIUM_KEYS));
      for (const [prefix, etcdctl] of [
        ['by-dev/', etcdctlOf(await mount('demo-user-milvus-connection'))],
        ['cilium/', cilium],
      ] as const) {
        await useLeasesAndLocks(etcdctl, prefix);
        assert.match(await etcdctl('endpoint', 'status'), /3\.6\./);
      }
    });

    await t.test('Vault uses leases and locks, and only its own keys', async () => {
      const etcdctl = etcdctlOf(await mount('demo-user-vault-connection'));
      await useLeasesAndLocks(etcdctl, '/vault/');
      await assert.rejects(etcdctl('get', '/apisix/routes/1'), /permission denied/);
    });

    await t.test('Kamaji creates a tenant, and signs its certificate with the CA', async () => {
      const connection = await mount('demo-user-kamaji-connection');
      const etcdctl = etcdctlOf(connection);
      await etcdctl('user', 'add', 'tenant', '--no-password');
      await etcdctl('role', 'add', 'tenant');
      await etcdctl('role', 'grant-permission', 'tenant', '--prefix', 'readwrite', '/tenant/');
      await etcdctl('user', 'grant-role', 'tenant', 'tenant');
      const { 'tls.crt': certificate = '', 'tls.key': key = '' } = (await mount('demo-ca')).values;
      const leaf = await issueLeaf(
        { certificate, key },
        { commonName: 'tenant', dnsNames: [], ipAddresses: [], usages: ['client'], lifeMs: 3_600_000 },
        Date.now(),
      );
      writeFileSync(join(connection.folder, 'tenant.crt'), leaf.certificate);
      writeFileSync(join(connection.folder, 'tenant.key'), leaf.key);
      await useLeasesAndLocks(etcdctlOf(connection, ['ca.crt', 'tenant.crt', 'tenant.key']), '/tenant/');
    });

    await t.test(
      'a client that syncs the member list gets the names that only Pods can resolve',
      async () => {
        const root = await mount('demo-connection');
        const { members } = JSON.parse(await etcdctlOf(root)('member', 'list', '--write-out=json'));
        const advertised = members
          .flatMap(({ clientURLs }: { clientURLs: string[] }) => clientURLs)
          .toSorted();
        assert.deepEqual(advertised, root.values['endpoints']?.split(','));
        assert.equal(advertised?.[0], `https://demo-0.demo-peer.${space.namespace}.svc.cluster.local:2379`);
      },
    );

    await t.test('the connection Secrets follow scaling', async () => {
      await cluster.edit({ size: 1 });
      await cluster.untilSettled({ size: 1 });
      assert.equal((await mount('demo-user-vault-connection')).values['addresses']?.split(',').length, 1);
    });
  },
);
