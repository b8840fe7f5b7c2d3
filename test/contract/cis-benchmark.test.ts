/**
 * Checks section 2 ("etcd") and item 1.1.11 of the CIS Kubernetes Benchmark (1.9 to 1.11) against the configuration
 * from the operator and the agent, and against a real etcd that runs with it. The benchmark refers to command-line
 * flags. quorate sets the same options in the configuration file, which is the only input of the process.
 */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { dataIn } from '../../src/adapters/kube/kube-object.ts';
import { extraEntryOf } from '../../src/model/etcd-extra-args.ts';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { GATE_PATH, VOLUME_PATH } from '../../src/resources/container-paths.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { aSecuredMember, issuedSecrets, type SecuredMember, tlsFolder } from './secured-member-fixture.ts';

const SIDES = [
  { side: 'client', section: 'client-transport-security', log: 'starting with client TLS' },
  { side: 'peer', section: 'peer-transport-security', log: 'starting with peer TLS' },
] as const;

/** etcd flags that could override the settings checked here. */
const FLAGS = [
  'cert-file',
  'key-file',
  'client-cert-auth',
  'auto-tls',
  'trusted-ca-file',
  'peer-cert-file',
  'peer-key-file',
  'peer-client-cert-auth',
  'peer-auto-tls',
  'peer-trusted-ca-file',
  'listen-client-urls',
  'listen-peer-urls',
  'client-transport-security',
  'peer-transport-security',
  'data-dir',
];

const permissionsOf = async (path: string): Promise<number> => (await stat(path)).mode & 0o777;

for (const version of TRIED_ETCD_VERSIONS) {
  describe(`CIS on etcd ${version}`, { timeout: 120_000 }, () => {
    it('2.1 to 2.7: presents and requires client and peer certificates, does not use auto-TLS, and trusts its own CA', async (t) => {
      const member = await aSecuredMember(t, version);
      for (const { side, section, log } of SIDES) {
        const folder = member.at(tlsFolder(side));
        const files = ['tls.crt', 'tls.key', 'ca.crt'].map((name) => join(folder, name));
        const written = ['cert-file', 'key-file', 'trusted-ca-file'].map((key) =>
          valueAt(member.document, `${section}.${key}`),
        );
        assert.deepEqual(written, files, '2.1, 2.4: certificate and key');
        assert.equal(valueAt(member.document, `${section}.client-cert-auth`), true, '2.2, 2.5');
        assert.equal(valueAt(member.document, `${section}.auto-tls`), undefined, '2.3, 2.6');
        assertTlsLogged(await member.etcd.line(log), files);
      }
      assert.deepEqual(urlsOf(member), ['https', 'https'], 'no listener accepts plain HTTP');
      assert.deepEqual(
        await findSelfSignedDirectories(member),
        [],
        '2.3, 2.6: no directory of self-signed certificates',
      );
      const ca = new X509Certificate(await readFile(member.at(`${tlsFolder('peer')}/ca.crt`)));
      assert.ok(ca.ca && ca.subject === ca.issuer, '2.7: a dedicated root CA');
    });

    it('1.1.11: restricts the data directory to its owner', async (t) => {
      const member = await aSecuredMember(t, version);
      const data = member.at(join(VOLUME_PATH, 'data'));
      assert.equal(await permissionsOf(data), 0o700);
      const inside = await readdir(data, { recursive: true, withFileTypes: true });
      assert.ok(inside.length > 3);
      for (const each of inside) {
        const mode = await permissionsOf(join(each.parentPath, each.name));
        assert.equal(mode & 0o077, 0, `${each.name}: ${mode.toString(8)}`);
      }
    });

    it('rejects extraArgs that would override these settings', () => {
      const { minor } = versionOf(version);
      for (const flag of FLAGS) {
        assert.ok('refused' in extraEntryOf(flag, 'true', minor), flag);
      }
    });
  });
}

describe('CIS in a Pod', () => {
  it('2.1 to 2.6: etcd receives only the path of its configuration file', async (t) => {
    const { template } = await aSecuredMember(t, TESTED_ETCD_VERSIONS[0]);
    const etcd = template.spec.containers.find(({ name }) => name === 'etcd');
    assert.deepEqual(etcd?.command, ['etcd', `--config-file=${GATE_PATH}`]);
    assert.deepEqual(
      etcd?.env?.map(({ name }) => name),
      ['QUORATE_MEMORY_MIB', 'GOMEMLIMIT', 'GOTRACEBACK', 'NO_PROXY'],
    );
  });

  it('2.7: etcd mounts only the Secrets of its own cluster, and not the Kubernetes CA', async (t) => {
    const { template } = await aSecuredMember(t, TESTED_ETCD_VERSIONS[0]);
    const etcd = template.spec.containers.find(({ name }) => name === 'etcd');
    const mounted = template.spec.volumes.filter((volume) =>
      etcd?.volumeMounts?.some(({ name }) => name === volume.name),
    );
    assert.doesNotMatch(JSON.stringify(mounted), /configMap|serviceAccountToken|kube-root-ca/);
    assert.deepEqual(
      [...JSON.stringify(mounted).matchAll(/"secret":\{"name":"([^"]+)"/g)].map(([, name]) => name),
      ['demo-server-tls', 'demo-peer-tls'],
    );
  });

  it('2.7: two clusters have different CAs', async (t) => {
    const [one, other] = await Promise.all([issuedSecrets(t.signal), issuedSecrets(t.signal)]);
    const fingerprints = [one, other].map(({ secrets }) => {
      const secret = secrets('demo-ca');
      return new X509Certificate((secret === undefined ? undefined : dataIn(secret).get('tls.crt')) ?? '')
        .fingerprint256;
    });
    assert.notEqual(fingerprints[0], fingerprints[1]);
  });

  it('1.1.19 to 1.1.21: keys are read-only, and not readable outside the Pod’s group', async (t) => {
    const { template, at } = await aSecuredMember(t, TESTED_ETCD_VERSIONS[0]);
    for (const { side } of SIDES) {
      for (const name of await readdir(at(tlsFolder(side)))) {
        assert.equal((await permissionsOf(at(join(tlsFolder(side), name)))) & ~0o440, 0, name);
      }
    }
    const mounts = template.spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
    assert.ok(
      mounts
        .filter(({ mountPath }) => mountPath.startsWith('/etc/quorate/'))
        .every(({ readOnly }) => readOnly),
    );
  });
});

/** Asserts that etcd's log line reports the expected TLS settings. */
function assertTlsLogged(line: string, [certificate, key, ca]: readonly string[]): void {
  const info = String(JSON.parse(line)['tls-info'] ?? '');
  assert.ok(info.includes(`cert = ${certificate}, key = ${key},`), info);
  assert.ok(info.includes(`trusted-ca = ${ca}, client-cert-auth = true`), info);
}

function urlsOf({ document }: SecuredMember): readonly (string | undefined)[] {
  return ['listen-client-urls', 'listen-peer-urls'].map((key) => String(document[key]).split(':')[0]);
}

/** Returns the directories in which etcd stores self-signed certificates (`SelfCert`, 3.5–3.7). */
async function findSelfSignedDirectories({ at }: SecuredMember): Promise<readonly string[]> {
  const names = await readdir(at(join(VOLUME_PATH, 'data')));
  return names.filter((name) => name === 'fixtures');
}
