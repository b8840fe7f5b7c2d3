import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import type { Problem } from '../../src/model/problem-reason-and-message.ts';
import { resolveSpec } from '../../src/resources/resolve-spec.ts';
import { aResolvedSpec, aSource, someSettings } from './resolved-spec-fixture.ts';

function problemOf(spec: EtcdClusterSpec): Problem {
  const resolved = resolveSpec(aSource(spec), someSettings(), 'plain');
  assert.ok('reason' in resolved);
  return resolved;
}

describe('resolveSpec', () => {
  it('has a default for everything', () => {
    const { image, options, names } = aResolvedSpec();
    assert.equal(image, `quay.io/coreos/etcd:v${DEFAULT_ETCD_VERSION}`);
    assert.equal(options, '{}');
    assert.deepEqual(names, {
      cluster: 'demo',
      agent: 'demo-agent',
      config: 'demo-config',
      formation: 'demo-formation',
      migrationOwner: 'demo-migration-owner',
      peerService: 'demo-peer',
      clientService: 'demo-client',
      caSecret: 'demo-ca',
      serverSecret: 'demo-server-tls',
      peerSecret: 'demo-peer-tls',
      agentSecret: 'demo-agent-tls',
      clientSecret: 'demo-client-tls',
      rootSecret: 'demo-root',
      connectionSecret: 'demo-connection',
    });
  });

  for (const [repository, version, image] of [
    ['quay.io/coreos/etcd', '3.5.9', 'quay.io/coreos/etcd:v3.5.9'],
    ['quay.io/coreos/etcd', 'v3.5.21', 'quay.io/coreos/etcd:v3.5.21'],
    ['gcr.io/etcd-development/etcd', '3.6.16', 'gcr.io/etcd-development/etcd:v3.6.16'],
    ['localhost:5000/etcd', '3.6.16', 'localhost:5000/etcd:v3.6.16'],
    ['bitnami/etcd', 'v3.5.21', 'bitnami/etcd:3.5.21'],
    ['docker.io/bitnamilegacy/etcd', 'v3.5.21', 'docker.io/bitnamilegacy/etcd:3.5.21'],
    ['mirror.example/hub/bitnami/etcd', '3.6.16', 'mirror.example/hub/bitnami/etcd:3.6.16'],
    ['registry.example/not-bitnami-at-all', '3.6.16', 'registry.example/not-bitnami-at-all:v3.6.16'],
  ] as const) {
    it(`uses the tag format of ${repository} for ${version}`, () => {
      assert.equal(aResolvedSpec({ repository, version }).image, image);
    });
  }

  it('uses a full image reference unchanged', () => {
    const image = `registry.example:5000/mirror/etcd@sha256:${'0a'.repeat(32)}`;
    assert.equal(aResolvedSpec({ image, version: '3.5.35' }).image, image);
  });

  for (const [repository, what] of [
    ['quay.io/coreos/etcd:v3.6.16', 'tag'],
    ['quay.io/coreos/etcd@sha256:0123', 'digest'],
    ['quay.io/coreos/etcd:v3.6.16@sha256:0123', 'digest'],
  ] as const) {
    it(`rejects ${repository}, because the version selects the image`, () => {
      const { reason, message } = problemOf({ repository });
      assert.equal(reason, 'RepositoryInvalid');
      assert.match(message, new RegExp(`remove the ${what}`));
    });
  }

  it('rejects unsupported versions', () => {
    for (const version of ['3.4.23', '4.0.0', '3.8.1', 'latest']) {
      assert.equal(problemOf({ version }).reason, 'VersionUnsupported');
    }
  });

  it('rejects options that this etcd version would reject or ignore', () => {
    const { reason, message } = problemOf({
      version: '3.5.35',
      etcd: { electionTimeoutMs: 300, extraArgs: { 'log-format': 'json', 'data-dir': '/tmp' } },
    });
    assert.equal(reason, 'OptionsInvalid');
    assert.match(message, /electionTimeoutMs.*data-dir.*log-format/);
    assert.equal(problemOf({ etcd: { quotaBackendBytes: 'much' } }).reason, 'OptionsInvalid');
  });

  it('produces the same text for the same options, regardless of their order', () => {
    const one = aResolvedSpec({ etcd: { extraArgs: { 'max-wals': '3', cors: '*' }, snapshotCount: 7 } });
    const other = aResolvedSpec({ etcd: { snapshotCount: 7, extraArgs: { cors: '*', 'max-wals': '3' } } });
    assert.equal(one.options, other.options);
  });
});
