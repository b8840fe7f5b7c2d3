import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { recognizeSource } from '../../../src/plugin/migrate/recognize-source.ts';
import { copySecretCommands, tokensOf } from '../../../src/plugin/migrate/take-over-secrets.ts';

const JWT = 'jwt,priv-key=/certs/token/key.pem,sign-method=ES256,ttl=10m';
const whole = (secretName: string) => ({ secret: { secretName } });
const projected = (...secrets: object[]) => ({
  projected: { sources: secrets.map((secret) => ({ secret })) },
});

/** `volumes` has the source of each volume, by its mount path. */
function recognize(container: object, volumes: Readonly<Record<string, object>>, subPath?: string) {
  const volumeMounts = Object.keys(volumes).map((name) => ({ name, mountPath: name, subPath }));
  const spec = {
    containers: [{ name: 'etcd', volumeMounts, ...container }],
    volumes: Object.entries(volumes).map(([name, source]) => ({ name, ...source })),
  };
  const pod = { metadata: { name: 'etcd-0', uid: '1', resourceVersion: '1' }, spec };
  return recognizeSource({ pod, workload: undefined }, 'kubectl');
}

describe('the password of a source', () => {
  const env = [
    { name: 'DIRECTORY', value: '/secrets' },
    { name: 'ETCD_ROOT_PASSWORD_FILE', value: '$(DIRECTORY)/pass' },
  ];
  const renamed = { name: 'vault', items: [{ key: 'etcd', path: 'pass' }] };
  for (const [title, volumes, expected, subPath] of [
    ['in a projected Secret', { '/secrets/': projected({ name: 'vault' }) }, 'vault:pass'],
    ['under another key', { '/secrets': projected({ name: 'other' }, renamed) }, 'vault:etcd'],
    ['in the innermost mount', { '/': whole('other'), '/secrets': whole('vault') }, 'vault:pass'],
    ['in a single mounted file', { '/secrets/pass': whole('vault') }, 'vault:etcd', 'etcd'],
    ['not in a mount with a similar path', { '/secret': whole('vault') }, undefined],
    ['not in one of two whole Secrets', { '/secrets': projected({ name: 'a' }, { name: 'b' }) }, undefined],
    ['not in a volume of another kind', { '/secrets': { csi: {} } }, undefined],
  ] as const) {
    it(`is found ${title}`, () => {
      const found = recognize({ env }, volumes, subPath).connection.rootPasswordSecret;
      assert.equal(found && `${found.name}:${found.key}`, expected);
    });
  }
});

describe('the tokens of a source', () => {
  const volumes = { '/certs/token/': whole('signing') };

  it('are taken over from the environment and from the arguments', () => {
    for (const container of [
      { env: [{ name: 'ETCD_AUTH_TOKEN', value: JWT }] },
      { args: ['--auth-token', JWT] },
    ]) {
      const { jwt, check } = recognize(container, volumes).tokens;
      assert.deepEqual(jwt, { key: { name: 'signing', key: 'key.pem' }, signMethod: 'ES256', ttl: '10m' });
      assert.equal(check.verdict, 'passed');
    }
  });

  for (const [title, container, message] of [
    [
      'a key outside of Secrets',
      { args: [`--auth-token=${JWT.replace('certs', 'host')}`] },
      /no Secret for the key/,
    ],
    ['an unsupported method', { args: [`--auth-token=${JWT.replace('ES256', 'EdDSA')}`] }, /method EdDSA/],
    ['an unsupported duration', { args: [`--auth-token=${JWT.replace('10m', '1.5h')}`] }, /jwt.ttl to 1.5h/],
    ['a configuration file', { args: ['--config-file=/etcd.yaml'] }, /Check whether/],
    ['variables from a ConfigMap', { envFrom: [{}] }, /Check whether/],
  ] as const) {
    it(`get a warning for ${title}`, () => {
      const { check } = recognize(container, volumes).tokens;
      assert.equal(check.verdict, 'warning');
      assert.match(check.message, message);
    });
  }
});

it('the CA of a source is copied from the entries that its Pod and the check have found', () => {
  const { connection } = recognize(
    { args: ['--peer-trusted-ca-file=/pki/ca.pem'] },
    { '/pki': whole('pki') },
  );
  const report = { kind: 'unreachable', why: '' } as const;
  const probed = { report, clusterDomain: '', caKey: 'ca-key.pem', caFiles: ['sub.pem', 'ca.pem'] };
  const source = { connection, probed, tokens: tokensOf(undefined) };
  assert.match(
    copySecretCommands(source, { tls: { caSecret: 'copy' } }, 'kubectl').join(),
    /generic copy --from-file=ca.crt=<\(kubectl get secret pki .*"sub.pem".*"ca.pem".*tls.key=.*"ca-key.pem"/,
  );
  assert.deepEqual(copySecretCommands(source, { tls: { caSecret: 'pki' } }, 'kubectl'), []);
});
