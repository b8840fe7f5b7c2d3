import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { TESTED_ETCD_VERSIONS } from '../../../../../src/model/etcd-version.ts';
import { featuresOf, knownBugsOf } from '../../../../../src/operator/cluster/status/conditions/known-bugs.ts';
import { anObservedCluster } from '../../../../support/observed-cluster-fixture.ts';
import { version } from '../../../../support/observed-objects-fixture.ts';

const NOTHING = new Set<never>();
const ALL = new Set(['TLS', 'authentication'] as const);

/** The recommended patch release for each version, without and with TLS and authentication. */
const CASES: readonly (readonly [text: string, plain: string, all: string])[] = [
  ['3.5.2', '3.5.28', '3.5.33'],
  ['3.5.27', '3.5.28', '3.5.33'],
  ['3.5.28', 'none', '3.5.33'],
  ['3.5.32', 'none', '3.5.33'],
  ['3.5.33', 'none', 'none'],
  ['3.6.3', '3.6.9', '3.6.14'],
  ['3.6.13', 'none', '3.6.14'],
  ['3.6.14', 'none', 'none'],
  ['3.7.0', 'none', '3.7.1'],
  ['3.7.1', 'none', 'none'],
];

function remedyOf(text: string, used: Parameters<typeof knownBugsOf>[1]): string {
  return /Set spec\.version to (.*) or newer\.$/.exec(knownBugsOf(version(text), used) ?? '')?.[1] ?? 'none';
}

describe('known bugs', () => {
  for (const [text, plain, all] of CASES) {
    it(`of ${text} are fixed in ${plain} without TLS, and in ${all} with TLS and authentication`, () => {
      assert.deepEqual([remedyOf(text, NOTHING), remedyOf(text, ALL)], [plain, all]);
    });
  }

  it('are all listed if they affect a feature in use', () => {
    const message = knownBugsOf(version('3.6.10'), new Set(['authentication'])) ?? '';
    assert.deepEqual(message.match(/(CVE|GHSA)-[\w-]+/g), ['CVE-2026-44283', 'GHSA-xg4h-6gfc-h4m8']);
    assert.match(message, /^etcd 3\.6\.10 .*spec\.version to 3\.6\.14/);
  });

  it('include extraArgs that a patch release ignores, if they are set', () => {
    const set = anObservedCluster(3).withSpec({ etcd: { extraArgs: { 'tls-min-version': 'TLS1.3' } } });
    const used = featuresOf(set.observed);
    assert.match(
      knownBugsOf(version('3.5.7'), used) ?? '',
      /ignores tls-min-version .*spec\.etcd\.extraArgs/,
    );
    for (const [text, features] of [
      ['3.5.8', used],
      ['3.5.7', NOTHING],
    ] as const) {
      assert.doesNotMatch(knownBugsOf(version(text), features) ?? '', /tls-min-version/);
    }
  });

  it('do not affect the tested versions', () => {
    for (const text of TESTED_ETCD_VERSIONS) {
      assert.equal(knownBugsOf(version(text), ALL), undefined);
    }
  });

  it('depend on the features that a cluster uses or requests', () => {
    const cluster = anObservedCluster(3);
    const auth = { security: { tls: {}, auth: { enabled: true } } };
    const secured = cluster.set({ tls: { client: 'tls', peer: 'tls' } });
    assert.deepEqual([...featuresOf(cluster.observed)], []);
    assert.deepEqual([...featuresOf(cluster.withSpec({ security: { tls: {} } }).observed)], ['TLS']);
    assert.deepEqual([...featuresOf(secured.observed)], ['TLS']);
    assert.deepEqual([...featuresOf(cluster.withSpec(auth).observed)], ['TLS', 'authentication']);
  });
});
