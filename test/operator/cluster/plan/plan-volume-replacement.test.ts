import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  planVolumeReplacement,
  volumeCheckSubjectOf,
  whyDataDoesNotFit,
} from '../../../../src/operator/cluster/plan/plan-volume-replacement.ts';
import type {
  ObservedClaim,
  ObservedClaimTemplate,
  ObservedVolumeCheck,
} from '../../../../src/resources/read/observed-cluster.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS } from '../../../support/observed-objects-fixture.ts';

const SMALLER = { storage: { size: '768Mi', updateStrategy: 'Replace' } } as const;

const shrinking = (size = 3) => anObservedCluster(size).withSpec(SMALLER);

type Facts = {
  /** The PVC of the check. By default, it has passed. Null if there is none. */
  readonly check?: Partial<ObservedVolumeCheck> | null;
  readonly template?: Partial<ObservedClaimTemplate>;
};

function stepOf(
  { observed }: AnObservedCluster,
  changes: Record<number, Partial<ObservedClaim>> = {},
  { check = {}, template }: Facts = {},
): string {
  const claims = observed.claims.map((claim) => ({ ...claim, ...changes[claim.ordinal] }));
  const volumeCheck = check && {
    name: 'demo-volume-check',
    uid: 'check',
    deleting: false,
    createdAtMs: NOW_MS,
    hasVolume: true,
    subject: volumeCheckSubjectOf({ ...observed, claims }),
    storageClassName: undefined,
    hasPassed: true,
    ...check,
  };
  const claimTemplate = template && {
    storageClassName: undefined,
    requestedBytes: 0,
    createdAtMs: NOW_MS,
    ...template,
  };
  const step = planVolumeReplacement({
    ...observed,
    claims,
    claimTemplate,
    volumeCheck: volumeCheck ?? undefined,
  });
  return 'pod' in step ? `${step.kind} ${step.pod.ordinal}` : step.kind;
}

describe('the replacement of volumes', () => {
  const done = { requestedBytes: 768 * 2 ** 20 };

  it('needs an explicit request', () => {
    assert.equal(stepOf(anObservedCluster().withSpec({ storage: { size: '768Mi' } })), 'none');
  });

  it('checks the new settings first, unless a PVC that is not bound yet is stuck', () => {
    const facts = { check: null, template: { requestedBytes: 2 ** 30 } };
    const unbound = { hasVolume: false, isNew: true };
    const problem = { reason: 'ProvisioningFailed', message: 'no capacity' };
    assert.equal(stepOf(shrinking(), { 2: unbound }, facts), 'check');
    assert.equal(stepOf(shrinking(), { 2: { ...unbound, problem } }, facts), 'template');
  });

  it('takes the followers first and the leader last', () => {
    const steps = [{}, { 2: done }, { 1: done, 2: done }, { 0: done, 1: done, 2: done }].map((changes) =>
      stepOf(shrinking(), changes),
    );
    assert.deepEqual(steps, ['replace 2', 'replace 1', 'replace 0', 'none']);
  });

  it('waits while a member is a learner, is unreachable or has no Pod', () => {
    for (const cluster of [
      shrinking().learner(1),
      shrinking().withUnreachableAgents(1),
      shrinking().withoutPod(1),
    ]) {
      assert.equal(stepOf(cluster), 'waiting');
    }
  });

  it('keeps the Pod of a deleted PVC while another member is down', () => {
    assert.equal(stepOf(shrinking(), { 2: { deleting: true } }), 'release 2');
    assert.equal(stepOf(shrinking().learner(1), { 2: { deleting: true } }), 'waiting');
  });

  it('never deletes the only copy of the data, or a copy during an alarm', () => {
    assert.equal(stepOf(shrinking(1)), 'unsafe');
    assert.notEqual(
      stepOf(shrinking().withAgentStatus(1, { etcd: { errors: ['alarm:CORRUPT'] } })).split(' ')[0],
      'replace',
    );
  });

  it('is refused if the database does not fit', () => {
    const holding = (dbSizeBytes: number) =>
      shrinking().withAgentStatus(0, { etcd: { dbSizeBytes } }).observed;
    assert.equal(whyDataDoesNotFit(holding(2 ** 20)), undefined);
    assert.match(whyDataDoesNotFit(holding(500 * 2 ** 20)) ?? '', /500 MiB/);
  });
});

const ofClass = (storageClassName: string) => ({ storageClassName });
const replacing = (storage: { readonly storageClassName?: string } = {}) =>
  anObservedCluster().withSpec({ storage: { ...storage, updateStrategy: 'Replace' } });
const UNCHECKED = { check: null };

describe('the check of a new volume', () => {
  const moving = replacing(ofClass('new'));

  it('precedes the change of the PVC template, and each deletion', () => {
    assert.equal(stepOf(moving, {}, { check: null, template: {} }), 'check');
    assert.equal(stepOf(moving, {}, { template: {} }), 'template');
    for (const check of [null, { hasPassed: false }, { deleting: true }, { subject: 'earlier' }]) {
      assert.equal(stepOf(moving, {}, { check }), 'check');
    }
  });

  it('is not valid for another spec, or for a second deletion', () => {
    const check = { subject: volumeCheckSubjectOf(moving.observed) };
    assert.equal(stepOf(moving, {}, { check }), 'replace 2');
    assert.equal(stepOf(moving.withMetadata({ generation: 2 }), {}, { check }), 'check');
    assert.equal(stepOf(moving, { 2: { uid: 'new', ...ofClass('new') } }, { check }), 'check');
  });

  it('can be skipped only for a named class', () => {
    const skip = { annotations: { 'etcd.etcd.io/skip-volume-check': 'true' } };
    assert.equal(stepOf(moving.withMetadata(skip), {}, UNCHECKED), 'replace 2');
    assert.equal(stepOf(replacing().withMetadata(skip), { 2: ofClass('new') }, UNCHECKED), 'check');
  });

  it('shows which class an omitted class means', () => {
    const mixed = { 0: ofClass('default'), 1: ofClass('new'), 2: ofClass('default') };
    assert.equal(stepOf(replacing(), mixed, UNCHECKED), 'check');
    assert.equal(stepOf(replacing(), mixed, { check: ofClass('default') }), 'replace 1');
  });

  it('does not start only because the default class may have changed', () => {
    const old = ofClass('old');
    assert.equal(stepOf(replacing(), { 0: old, 1: old, 2: old }, { check: null, template: {} }), 'none');
  });
});

describe('a reverted change of the class', () => {
  const lastSeen = (cluster: AnObservedCluster, id = aRow(2).id) =>
    cluster.stuck(2, 'FailedMount').withStatusFields({
      members: [{ name: 'demo-2', id, observedAt: new Date(NOW_MS - 30_000).toISOString() }],
    });
  const unmountable = { ...ofClass('bad'), createdAtMs: NOW_MS - 20_000 };
  const recreated = { check: null, template: {} };

  for (const [title, reverted] of [
    ['the earlier manifest', anObservedCluster()],
    ['the removal of the class', replacing()],
  ] as const) {
    it(`replaces a volume on which no member has started, after ${title}`, () => {
      for (const claim of [
        unmountable,
        { ...unmountable, hasVolume: false },
        { ...unmountable, isNew: false, isMatched: true as const },
      ]) {
        const cluster = lastSeen(reverted);
        assert.equal(stepOf(cluster, { 2: claim }, { check: null, template: ofClass('bad') }), 'template');
        assert.equal(stepOf(cluster, { 2: claim }, recreated), 'replace 2');
      }
    });
  }

  it('keeps a volume that may hold data, unless the strategy is Replace', () => {
    const cluster = anObservedCluster();
    assert.equal(stepOf(cluster, { 2: unmountable }, recreated), 'none');
    assert.equal(stepOf(lastSeen(cluster, 'earlier'), { 2: unmountable }, recreated), 'none');
    assert.equal(stepOf(lastSeen(cluster), { 2: ofClass('bad') }, recreated), 'none');
    assert.equal(stepOf(lastSeen(cluster), { 2: { ...unmountable, isNew: false } }, recreated), 'none');
  });

  it('does not replace an unused volume from the current template again', () => {
    const template = { createdAtMs: NOW_MS - 25_000 };
    assert.equal(
      stepOf(lastSeen(anObservedCluster()), { 2: unmountable }, { check: null, template }),
      'none',
    );
  });

  it('does not wait for the member that its volume keeps down, but for all others', () => {
    const cluster = replacing(ofClass('old')).stuck(1, 'FailedMount');
    const claims = { 0: ofClass('old'), 1: ofClass('bad'), 2: ofClass('bad') };
    assert.equal(stepOf(cluster, claims, UNCHECKED), 'check');
    assert.equal(stepOf(cluster, claims), 'replace 1');
    assert.equal(stepOf(cluster.learner(2), claims), 'waiting');
  });
});
