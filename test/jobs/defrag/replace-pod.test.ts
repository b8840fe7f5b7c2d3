import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import { checkReplacement, replacePod } from '../../../src/jobs/defrag/replace-pod.ts';
import { aClusterObjectSet } from '../../operator/cluster-objects-fixture.ts';
import type { AnyModel } from '../../support/any-object.ts';

const POD = { namespace: 'shop', name: 'demo-1' };

function aPod(uid: string, isReady: boolean): Outcome<AnyModel> {
  const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False' }];
  const metadata = { ...POD, uid, resourceVersion: '1' };
  return { kind: 'done', value: { metadata, status: { conditions } } };
}

/** Returns a fake API that answers successive Pod reads with `reads`, and an eviction with `answer`. */
function anApi(reads: readonly Outcome<AnyModel>[], answer: Outcome<'accepted'>) {
  const left = [...reads];
  const evicted: string[] = [];
  return {
    evicted,
    read: async () => left.shift() ?? assert.fail('the Pod was read too often'),
    evict: async (_pod: unknown, uid: string) => {
      evicted.push(uid);
      return answer;
    },
  };
}

const ACCEPTED: Outcome<'accepted'> = { kind: 'done', value: 'accepted' };

describe('replacing the Pod of a member', () => {
  it('waits until a new Pod with the same name is ready', async (t) => {
    const gone: Outcome<AnyModel> = { kind: 'not-found', message: 'no such Pod' };
    const api = anApi([aPod('a', true), aPod('a', true), gone, aPod('b', false), aPod('b', true)], ACCEPTED);
    assert.deepEqual(await replacePod(api, POD, 60_000, t.signal), { kind: 'replaced' });
    assert.deepEqual(api.evicted, ['a']);
  });

  it('distinguishes a temporary denial from a permanent denial', async (t) => {
    for (const [status, kind] of [
      [408, 'refused-for-now'],
      [429, 'refused-for-now'],
      [403, 'refused'],
    ] as const) {
      const api = anApi([aPod('a', true)], { kind: 'refused', status, reason: '', message: 'no' });
      assert.equal((await replacePod(api, POD, 60_000, t.signal)).kind, kind);
    }
  });

  it('reports that the new Pod is not ready after the timeout', async (t) => {
    const api = anApi([aPod('a', true)], ACCEPTED);
    const why = 'the new Pod demo-1 is not ready';
    assert.deepEqual(await replacePod(api, POD, 0, t.signal), { kind: 'not-ready', why });
  });
});

describe('the check before a member is restarted for defragmentation', () => {
  function check(facts: Parameters<typeof aClusterObjectSet>[0], signal: AbortSignal) {
    const { children } = aClusterObjectSet(facts);
    const read = async (type: AnyModel, { name }: AnyModel): Promise<Outcome<AnyModel>> => {
      const found = children.find(([{ kind }, { metadata }]) => kind === type.kind && metadata.name === name);
      return found ? { kind: 'done', value: found[1] } : { kind: 'not-found', message: 'no such object' };
    };
    const members = ['demo-0', 'demo-1', 'demo-2'];
    return checkReplacement({ read }, { cluster: 'demo', namespace: 'shop' }, members, signal);
  }

  it('passes if the members serve with the current template', async (t) => {
    assert.equal(await check({}, t.signal), undefined);
  });

  it('does not let the Job be the first to try a template', async (t) => {
    assert.match((await check({ revision: 'r2' }, t.signal)) ?? '', /no member has served/);
  });

  it('fails while a Pod or the StatefulSet is missing', async (t) => {
    assert.match((await check({ pods: 2 }, t.signal)) ?? '', /another Pod is being replaced/);
    assert.match((await check({ hasSet: false }, t.signal)) ?? '', /StatefulSet cannot be read/);
  });
});
