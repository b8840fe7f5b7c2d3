/**
 * Tests how linter findings are parsed and matched with exceptions. The linters themselves run in `make
 * lint-manifests`.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { applyKubeScoreExceptions, findingsIn } from '../../scripts/lint/kube-score.ts';
import type { KubeScoreException } from '../../scripts/lint/kube-score-exceptions.ts';
import { streamOf } from '../../scripts/lint/manifest-source.ts';

const check = (id: string, grade: number, comments: readonly object[] | null, skipped = false): object => ({
  check: { id },
  grade,
  skipped,
  comments,
});
const limit = { path: 'agent', summary: 'CPU limit is not set' };

describe('findings of kube-score', () => {
  it('are the checks below the passing grade, with their object and container', () => {
    const checks = [
      check('container-resources', 1, [limit]),
      check('stable-version', 10, null),
      check('pod-probes', 1, [{ path: '', summary: 'none' }], true),
    ];
    const report = JSON.stringify([{ object_name: 'StatefulSet/apps/v1/shop/etcd', checks }]);
    assert.deepEqual(findingsIn(report), [
      { check: 'container-resources', text: 'StatefulSet/etcd (agent) CPU limit is not set' },
    ]);
  });

  it('are empty if no object was checked', () => {
    assert.deepEqual(findingsIn('null'), []);
  });

  it('match an exception by check and text, which marks the exception as used', () => {
    const exception: KubeScoreException = { check: 'a', finding: /^Pod\/x /, reason: 'because' };
    const used = new Set<KubeScoreException>();
    const findings = [
      { check: 'a', text: 'Pod/x is odd' },
      { check: 'a', text: 'Pod/y is odd' },
      { check: 'b', text: 'Pod/x is odd' },
    ];
    assert.deepEqual(applyKubeScoreExceptions(findings, [exception], used), findings.slice(1));
    assert.deepEqual([...used], [exception]);
  });
});

describe('the objects that are passed to a linter', () => {
  it('are JSON, so that "no" stays a string', () => {
    const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'no' } };
    assert.equal(streamOf({ name: 'x', objects: [object] }), `---\n${JSON.stringify(object)}\n`);
  });
});
