/** Runs the cases of every validation rule as admission reviews, and tests invalid input. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { KIND_RULES, type KindName } from '../../../src/api/validation/rules-by-resource-kind.ts';
import {
  buildReviewResponse,
  needsLimits,
  type Review,
  readReview,
} from '../../../src/operator/webhook/admission-review.ts';
import { BACKUP_CASES, BACKUP_CHANGES } from '../../api/backup-cases.ts';
import { CLUSTER_CASES, CLUSTER_CHANGES } from '../../api/cluster-cases.ts';
import { REQUEST_CASES } from '../../api/request-cases.ts';
import { RESTORE_CASES, RESTORE_CHANGES } from '../../api/restore-cases.ts';
import type { RuleCase, TransitionCase } from '../../api/rule-case.ts';
import fc from '../../support/fast-check.ts';
import { valueAt } from '../../support/real-api-server-client.ts';
import { aReview } from './review-fixture.ts';

function reviewOf(body: object): Review {
  const reading = readReview(JSON.stringify(body));
  assert.equal(reading.kind, 'read');
  return (reading as { review: Review }).review;
}

function responseTo(body: object, limits = {}): unknown {
  const answer = buildReviewResponse(reviewOf(body), limits);
  assert.equal(answer.kind, 'answered');
  return valueAt(answer, 'body');
}

function assertVerdict(response: unknown, kind: KindName, breaks: string | undefined): void {
  const { rules, transitions, requests } = KIND_RULES[kind];
  const broken = [...rules, ...transitions, ...requests].find(({ name }) => name === breaks);
  assert.equal(valueAt(response, 'response.allowed'), breaks === undefined);
  assert.equal(valueAt(response, 'response.status.message'), broken?.message);
}

describeReviews('EtcdCluster', CLUSTER_CASES, CLUSTER_CHANGES);
describeReviews('EtcdBackup', BACKUP_CASES, BACKUP_CHANGES);
describeReviews('EtcdRestore', RESTORE_CASES, RESTORE_CHANGES);

function describeReviews<Spec>(
  kind: KindName,
  cases: readonly RuleCase<Spec>[],
  changes: readonly TransitionCase<Spec>[],
): void {
  describe(`a review of an ${kind}`, () => {
    for (const { title, breaks, object } of cases) {
      it(`is ${breaks === undefined ? 'allowed' : `denied by ${breaks}`}: ${title}`, () => {
        assertVerdict(responseTo(aReview(kind, { next: object, before: undefined })), kind, breaks);
      });
    }
    for (const { title, breaks, before, next } of changes) {
      it(`is ${breaks === undefined ? 'allowed' : `denied by ${breaks}`}: ${title}`, () => {
        assertVerdict(responseTo(aReview(kind, { next, before })), kind, breaks);
      });
    }
  });
}

describe('a review', () => {
  for (const { title, kind, breaks, isScale, request: asked } of REQUEST_CASES) {
    it(`is ${breaks === undefined ? 'allowed' : `denied by ${breaks}`}: ${title}`, () => {
      assertVerdict(responseTo(aReview(kind, { ...asked, isScale }), asked.limits), kind, breaks);
    });
  }

  const metadata = { name: 'demo', namespace: 'rules' };

  it('allows storage to be corrected before the cluster has formed', () => {
    const withClass = (storageClassName: string) => ({ metadata, spec: { storage: { storageClassName } } });
    const [before, next] = [withClass('standrad'), withClass('standard')];
    assertVerdict(responseTo(aReview('EtcdCluster', { next, before })), 'EtcdCluster', undefined);
    const formed = { ...before, isFormed: true };
    assertVerdict(
      responseTo(aReview('EtcdCluster', { next, before: formed })),
      'EtcdCluster',
      'storage-class-stays',
    );
  });

  const even = { metadata, spec: { size: 4 } };

  it('is denied with its uid, the field and a code, like a schema violation', () => {
    assert.deepEqual(
      valueAt(responseTo(aReview('EtcdCluster', { next: even, before: undefined })), 'response'),
      {
        uid: '705ab4f5-6393-11e8-b7cc-42010a800002',
        allowed: false,
        status: {
          status: 'Failure',
          message: KIND_RULES.EtcdCluster.rules.find(({ name }) => name === 'odd-size')?.message,
          reason: 'Invalid',
          code: 422,
          details: {
            causes: [
              {
                reason: 'FieldValueInvalid',
                field: 'spec.size',
                message: KIND_RULES.EtcdCluster.rules.find(({ name }) => name === 'odd-size')?.message,
              },
            ],
          },
        },
      },
    );
  });

  it('of kubectl scale is validated by its size', () => {
    const before = { metadata, spec: { size: 3 } };
    const scaled = aReview('EtcdCluster', { next: even, before, isScale: true });
    assertVerdict(responseTo(scaled), 'EtcdCluster', 'odd-size');
  });

  it('of an object that is being deleted is allowed, so that finalizers can be removed', () => {
    const deleting = {
      metadata: { ...metadata, deletionTimestamp: '2026-01-02T03:04:05Z' },
      spec: { size: 4 },
    };
    const protectedOne = {
      ...deleting,
      metadata: { ...deleting.metadata, annotations: { 'etcd.etcd.io/delete-protection': 'true' } },
    };
    const odd = { metadata: deleting.metadata, spec: { size: 3 } };
    assertVerdict(
      responseTo(aReview('EtcdCluster', { next: deleting, before: odd })),
      'EtcdCluster',
      undefined,
    );
    assertVerdict(
      responseTo(aReview('EtcdCluster', { next: undefined, before: protectedOne })),
      'EtcdCluster',
      undefined,
    );
  });

  it('of any other kind is allowed', () => {
    const body = aReview('EtcdCluster', { next: even, before: undefined });
    for (const resource of [
      { group: 'apps', version: 'v1', resource: 'etcdclusters' },
      { group: 'etcd.etcd.io', version: 'v1', resource: 'etcdmirrors' },
    ]) {
      const request = { ...Object(valueAt(body, 'request')), resource };
      assert.equal(valueAt(responseTo({ ...body, request }), 'response.allowed'), true);
    }
  });

  it('needs the limits only if a cluster is created or updated', () => {
    const asks = (kind: KindName, next: typeof even | undefined) =>
      needsLimits(reviewOf(aReview(kind, { next, before: even })));
    assert.deepEqual(
      [asks('EtcdCluster', even), asks('EtcdCluster', undefined), asks('EtcdBackup', even)],
      [true, false, false],
    );
  });
});

describe('invalid input', () => {
  it('is unreadable, and the error names the field', () => {
    const parsed = readReview('{"apiVersion":"admission.k8s.io/v1beta1"}');
    assert.match(parsed.kind === 'unreadable' ? parsed.why : '', /AdmissionReview: apiVersion: .*v1beta1/);
    assert.match(String(valueAt(readReview('{'), 'why')), /AdmissionReview: body: /);
  });

  it('never causes an exception', () => {
    fc.assert(
      fc.property(fc.oneof(fc.string(), fc.json()), (text) => {
        assert.equal(readReview(text).kind, 'unreadable');
      }),
    );
  });

  it('never causes an exception if the spec is malformed', () => {
    const kinds = fc.constantFrom<KindName>('EtcdCluster', 'EtcdBackup', 'EtcdRestore');
    const names = Object.keys(Object.assign({}, ...CLUSTER_CASES.map(({ object }) => object.spec)));
    const spec = fc.dictionary(fc.constantFrom(...names, 'source', 's3'), fc.jsonValue());
    const object = fc.option(
      spec.map((each) => ({ metadata: { name: 'demo' }, spec: each })),
      { nil: undefined },
    );
    fc.assert(
      fc.property(kinds, object, object, fc.boolean(), (kind, next, before, isScale) => {
        const reading = readReview(JSON.stringify(aReview(kind, { next, before, isScale })));
        assert.ok(reading.kind === 'read');
        assert.match(buildReviewResponse(reading.review, {}).kind, /^(answered|unreadable)$/);
      }),
    );
  });
});
