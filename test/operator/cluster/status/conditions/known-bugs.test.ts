import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { TESTED_ETCD_VERSIONS } from '../../../../../src/model/etcd-version.ts';
import { featuresOf, knownBugsOf } from '../../../../../src/operator/cluster/status/conditions/known-bugs.ts';
import { anObservedCluster, version } from '../../../../support/an-observed-cluster.ts';

const NOTHING = new Set<never>();
const ALL = new Set(['TLS', 'authentication'] as const);

/** The patch that is to be taken instead, by what the cluster uses. */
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
    it(`of ${text}: ${plain} cures them in plain text, and ${all} with TLS and users`, () => {
      assert.deepEqual([remedyOf(text, NOTHING), remedyOf(text, ALL)], [plain, all]);
    });
  }

  it('are named with all that is wrong where it matters', () => {
    assert.equal(
      knownBugsOf(version('3.6.10'), new Set(['authentication'])),
      'etcd 3.6.10 lets users read in nested transactions what their roles do not allow (CVE-2026-44283); it lets a user who may read one key watch all keys after it (GHSA-xg4h-6gfc-h4m8). Set spec.version to 3.6.14 or newer.',
    );
  });

  it('name settings that a patch passes over, where they are set', () => {
    const set = anObservedCluster(3).wanting({ etcd: { extraArgs: { 'tls-min-version': 'TLS1.3' } } });
    const used = featuresOf(set.observed);
    assert.match(
      knownBugsOf(version('3.5.7'), used) ?? '',
      /; it passes over tls-min-version, which spec\.etcd/,
    );
    for (const [text, features] of [
      ['3.5.8', used],
      ['3.5.7', NOTHING],
    ] as const) {
      assert.doesNotMatch(knownBugsOf(version(text), features) ?? '', /passes over/);
    }
  });

  it('are none in the versions that are tested', () => {
    for (const text of TESTED_ETCD_VERSIONS) {
      assert.equal(knownBugsOf(version(text), ALL), undefined);
    }
  });

  it('matter by what a cluster uses, or shall use', () => {
    const cluster = anObservedCluster(3);
    const auth = { security: { tls: {}, auth: { enabled: true } } };
    const secured = cluster.set({ tls: { client: 'tls', peer: 'tls' } });
    assert.deepEqual([...featuresOf(cluster.observed)], []);
    assert.deepEqual([...featuresOf(cluster.wanting({ security: { tls: {} } }).observed)], ['TLS']);
    assert.deepEqual([...featuresOf(secured.observed)], ['TLS']);
    assert.deepEqual([...featuresOf(cluster.wanting(auth).observed)], ['TLS', 'authentication']);
  });
});
