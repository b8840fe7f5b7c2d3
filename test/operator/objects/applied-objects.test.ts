import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import { AppliedObjects, versionMarkOf } from '../../../src/operator/objects/applied-objects.ts';
import type { AppliedObject } from '../../../src/resources/applied-object-types.ts';
import type { AnyModel, AnyObject } from '../../support/any-object.ts';

const signal = new AbortController().signal;

function anObject(kind: 'Service' | 'StatefulSet', name: string, fields: object = {}): AppliedObject {
  const apiVersion = kind === 'Service' ? 'v1' : 'apps/v1';
  return { apiVersion, kind, metadata: { name, labels: {} }, ...fields };
}

/** A fake API server that accepts everything. It increments the resourceVersion, and the generation of StatefulSets. */
class FakeApiServer {
  readonly applied: string[] = [];
  #version = 100;
  /** A response to return instead. */
  answer: Outcome<AnyModel> | undefined;

  read = async () => ({ kind: 'not-found', message: '' }) as const;

  async apply(_type: unknown, object: AnyObject): Promise<Outcome<AnyModel>> {
    await Promise.resolve();
    if (this.answer !== undefined) {
      return this.answer;
    }
    this.applied.push(`${object.kind} ${object.metadata.name}`);
    this.#version += 1;
    const metadata = {
      ...object.metadata,
      uid: `uid-${object.metadata.name}`,
      resourceVersion: String(this.#version),
      ...(object.kind === 'StatefulSet' ? { generation: this.applied.length } : {}),
    };
    return { kind: 'done', value: { ...object, metadata } };
  }
}

describe('an applied object', () => {
  it('is not applied again while it is unchanged', async () => {
    const server = new FakeApiServer();
    const objects = new AppliedObjects({ reader: server, writer: server });
    const object = anObject('Service', 'a');
    const first = await objects.apply(object, undefined, signal);
    assert.deepEqual(first, { kind: 'done', value: 'applied' });
    const live = { uid: 'uid-a', mark: '101' };
    assert.deepEqual(await objects.apply(object, live, signal), { kind: 'done', value: 'as-wanted' });
    assert.deepEqual(server.applied, ['Service a']);
  });

  it('is applied again when the desired state changes, or when it is edited, re-created or deleted', async () => {
    const server = new FakeApiServer();
    const objects = new AppliedObjects({ reader: server, writer: server });
    const object = anObject('Service', 'a');
    await objects.apply(object, undefined, signal);
    const cases: readonly (readonly [AppliedObject, { uid: string; mark: string } | undefined])[] = [
      [anObject('Service', 'a', { spec: { type: 'NodePort' } }), { uid: 'uid-a', mark: '101' }],
      [anObject('Service', 'a', { spec: { type: 'NodePort' } }), { uid: 'uid-a', mark: '999' }],
      [anObject('Service', 'a', { spec: { type: 'NodePort' } }), { uid: 'another', mark: '103' }],
      [anObject('Service', 'a', { spec: { type: 'NodePort' } }), undefined],
    ];
    for (const [desired, live] of cases) {
      const before = server.applied.length;
      await objects.apply(desired, live, signal);
      assert.equal(server.applied.length, before + 1, JSON.stringify(live));
    }
  });

  it('is remembered although others are applied at the same time', async () => {
    const server = new FakeApiServer();
    const objects = new AppliedObjects({ reader: server, writer: server });
    const all = ['a', 'b', 'c', 'd'].map((name) => anObject('Service', name));
    await Promise.all(all.map((object) => objects.apply(object, undefined, signal)));
    const marks = new Map(server.applied.map((text, index) => [text, String(101 + index)]));
    await Promise.all(
      all.map((object) => {
        const { name } = object.metadata;
        const live = { uid: `uid-${name}`, mark: marks.get(`Service ${name}`) ?? '' };
        return objects.apply(object, live, signal);
      }),
    );
    assert.equal(server.applied.length, 4, 'each was applied once');
  });

  it('is not remembered if the API server rejected it or did not respond', async () => {
    const server = new FakeApiServer();
    const objects = new AppliedObjects({ reader: server, writer: server });
    const object = anObject('Service', 'a');
    server.answer = { kind: 'unknown', why: 'no answer in time' };
    assert.equal((await objects.apply(object, undefined, signal)).kind, 'unknown');
    server.answer = undefined;
    const applied = await objects.apply(object, { uid: 'uid-a', mark: '101' }, signal);
    assert.deepEqual(applied, { kind: 'done', value: 'applied' });
  });
});

describe('a cached object that is older than the applied one', () => {
  it('is detected by its generation', async () => {
    const server = new FakeApiServer();
    const objects = new AppliedObjects({ reader: server, writer: server });
    const set = anObject('StatefulSet', 'demo');
    await objects.apply(anObject('Service', 'a'), undefined, signal);
    await objects.apply(set, undefined, signal);
    const isAhead = (mark: string, uid = 'uid-demo'): boolean => objects.isAheadOf(set, { uid, mark });
    assert.deepEqual([isAhead('1'), isAhead('2'), isAhead('3')], [true, false, false]);
    assert.equal(isAhead('1', 'another'), false, 'a re-created object is not an older version');
    assert.equal(objects.isAheadOf(set, undefined), false);
  });
});

describe('the version marker of an object', () => {
  it('is its generation, or else its resourceVersion', () => {
    const metadata = { name: 'a', uid: 'u', resourceVersion: '7' };
    assert.deepEqual(versionMarkOf({ metadata: { ...metadata, generation: 3 } }), { uid: 'u', mark: '3' });
    assert.deepEqual(versionMarkOf({ metadata }), { uid: 'u', mark: '7' });
  });
});
