import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { apiEventsBetween } from '../../../src/playground/local/cluster-event.ts';
import {
  type ApiState,
  addPod,
  createApiState,
  deleteStatefulSet,
  formatApiState,
  markPodDeleted,
  parseApiState,
  putConfigMap,
  removeConfigMap,
  removePod,
  reportPod,
  scaleStatefulSet,
} from '../../../src/playground/local/fake-api-state.ts';
import fc from '../../support/fast-check.ts';

const NOW = Date.UTC(2026, 0, 1);

const EMPTY = createApiState({ namespace: 'default', name: 'demo', uid: 'set', replicas: 3, nowMs: NOW });

/** A random change of any kind. It uses few objects, so that changes interact. */
const change: fc.Arbitrary<(state: ApiState) => ApiState> = fc
  .tuple(fc.nat({ max: 7 }), fc.nat({ max: 2 }))
  .map(([kind, ordinal]) => (state) => {
    const uid = `uid-${ordinal}`;
    const name = `demo-${ordinal}`;
    switch (kind) {
      case 0:
        return scaleStatefulSet(state, ordinal);
      case 1:
        return addPod(state, { name, ordinal, uid }, NOW);
      case 2:
        return markPodDeleted(state, uid, 30, NOW);
      case 3:
        return removePod(state, uid);
      case 4:
        return reportPod(state, uid, 'Running', `127.80.0.1${ordinal}`);
      case 5:
        return putConfigMap(state, { name: 'map', uid: 'map', data: { record: uid } }, NOW);
      case 6:
        return removeConfigMap(state, 'map');
      default:
        return deleteStatefulSet(state, NOW);
    }
  });

const changes = fc.array(change, { maxLength: 40 });

describe('the state of the API', () => {
  it('increments the resourceVersion for every change, and only for changes', () => {
    fc.assert(
      fc.property(changes, (all) => {
        let state = EMPTY;
        for (const each of all) {
          const next = each(state);
          const isChange =
            JSON.stringify({ ...next, resourceVersion: 0 }) !==
            JSON.stringify({ ...state, resourceVersion: 0 });
          assert.equal(next.resourceVersion, state.resourceVersion + (isChange ? 1 : 0));
          assert.equal(next === state, !isChange);
          state = next;
        }
      }),
    );
  });

  it('never has two Pods with the same ordinal', () => {
    fc.assert(
      fc.property(changes, (all) => {
        const state = all.reduce((before, each) => each(before), EMPTY);
        assert.equal(new Set(state.pods.map((pod) => pod.ordinal)).size, state.pods.length);
      }),
    );
  });

  it('survives a round trip through its file format', () => {
    fc.assert(
      fc.property(changes, (all) => {
        const state = all.reduce((before, each) => each(before), EMPTY);
        assert.deepEqual(parseApiState(formatApiState(state)), state);
      }),
    );
  });

  it('cannot be parsed from arbitrary text', () => {
    fc.assert(
      fc.property(fc.oneof(fc.string(), fc.json()), (text) => assert.ok('invalid' in parseApiState(text))),
    );
  });
});

describe('apiEventsBetween', () => {
  it('reports the lifecycle of a Pod', () => {
    const created = addPod(EMPTY, { name: 'demo-0', ordinal: 0, uid: 'a' }, NOW);
    const deleting = markPodDeleted(created, 'a', 30, NOW);
    const gone = removePod(deleting, 'a');
    const kindsBetween = (before: ApiState, after: ApiState): readonly string[] =>
      apiEventsBetween(before, after).map((event) => event.kind);
    assert.deepEqual(kindsBetween(EMPTY, created), ['pod-created']);
    assert.deepEqual(kindsBetween(created, deleting), ['pod-deleting']);
    assert.deepEqual(kindsBetween(deleting, gone), ['pod-gone']);
    assert.deepEqual(kindsBetween(EMPTY, deleting), ['pod-created', 'pod-deleting']);
    assert.deepEqual(kindsBetween(created, reportPod(created, 'a', 'Running', '127.80.0.10')), []);
  });

  it('reports a size change with the old and new size', () => {
    assert.deepEqual(apiEventsBetween(EMPTY, scaleStatefulSet(EMPTY, 5)), [
      { kind: 'scaled', replicas: 5, replicasBefore: 3 },
    ]);
  });
});
