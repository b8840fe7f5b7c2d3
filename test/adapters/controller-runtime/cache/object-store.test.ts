import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type CacheChange,
  keyOf,
  ObjectStore,
} from '../../../../src/adapters/controller-runtime/cache/object-store.ts';
import { isLiveObject } from '../../../../src/adapters/kube/kube-object.ts';
import type { AnyLiveObject } from '../../../support/any-object.ts';
import fc from '../../../support/fast-check.ts';
import { aLiveObject } from '../../../support/scripted-api-server.ts';

function live(name: string, resourceVersion: number, uid?: string): AnyLiveObject {
  const object = aLiveObject(name, resourceVersion, uid === undefined ? {} : { uid });
  assert.ok(isLiveObject(object));
  return object;
}

const versionOf = (object: AnyLiveObject): string => object.metadata.resourceVersion;

/** Summarizes a change, such as `changed ns/a 1→2`. */
function summaryOf(change: CacheChange<string>): string {
  switch (change.kind) {
    case 'added':
      return `added ${change.key} ${change.now.value}`;
    case 'changed':
      return `changed ${change.key} ${change.old.value}→${change.now.value}`;
    case 'removed':
      return `removed ${change.key} ${change.old.value}`;
  }
}

describe('ObjectStore', () => {
  it('reports additions, changes, and removals with the last known state', () => {
    const store = new ObjectStore(versionOf);
    assert.deepEqual(store.put(live('a', 1)).map(summaryOf), ['added ns/a 1']);
    assert.deepEqual(store.put(live('a', 2)).map(summaryOf), ['changed ns/a 1→2']);
    assert.deepEqual(store.drop(live('a', 3)).map(summaryOf), ['removed ns/a 2']);
    assert.equal(store.get('ns/a'), undefined);
  });

  it('reports nothing for a state that it already has', () => {
    const store = new ObjectStore(versionOf);
    store.put(live('a', 1));
    assert.deepEqual(store.put(live('a', 1)), []);
    assert.deepEqual(store.dropAllBut(new Set(['ns/a'])), []);
    assert.deepEqual(store.drop(live('b', 1)), []);
  });

  it('reports a re-created object as removed and then added', () => {
    const store = new ObjectStore(versionOf);
    store.put(live('a', 1, 'old'));
    assert.deepEqual(store.put(live('a', 5, 'new')).map(summaryOf), ['removed ns/a 1', 'added ns/a 5']);
    assert.deepEqual(store.drop(live('a', 6, 'old')), [], 'a late deletion of the old object is ignored');
    assert.equal(store.get('ns/a')?.uid, 'new');
  });

  it('caches only what the transform returns', () => {
    const store = new ObjectStore((object) => object.metadata.labels ?? {});
    store.put(live('a', 1));
    const cached = { key: 'ns/a', uid: 'uid-a', resourceVersion: '1', value: {} };
    assert.deepEqual([...store.values()], [cached]);
  });

  it('keeps the previous version if the transform throws', () => {
    const store = new ObjectStore((object) => {
      assert.notEqual(versionOf(object), '2');
      return versionOf(object);
    });
    store.put(live('a', 1));
    assert.throws(() => store.put(live('a', 2)));
    assert.equal(store.get('ns/a')?.value, '1');
  });

  it('matches the server after any lists, and so do its reported changes', () => {
    const object = fc.record({
      name: fc.constantFrom('a', 'b', 'c'),
      uid: fc.constantFrom('u', 'v'),
      version: fc.nat(3),
    });
    const lists = fc.array(fc.uniqueArray(object, { selector: ({ name }) => name }));
    fc.assert(
      fc.property(lists, (all) => {
        const store = new ObjectStore(versionOf);
        const mirror = new Map<string, string>();
        for (const list of all) {
          const objects = list.map(({ name, uid, version }) => live(name, version, uid));
          const keys = new Set(list.map(({ name }) => keyOf('ns', name)));
          for (const change of [...objects.flatMap((each) => store.put(each)), ...store.dropAllBut(keys)]) {
            assert.equal(mirror.has(change.key), change.kind !== 'added');
            if (change.kind === 'removed') {
              mirror.delete(change.key);
            } else {
              mirror.set(change.key, change.now.uid);
            }
          }
          const expected = list.map(({ name, uid }) => [keyOf('ns', name), uid] as const);
          assert.deepEqual(mirror, new Map(expected));
        }
      }),
    );
  });
});
