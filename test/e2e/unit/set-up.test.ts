import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { isOnEveryNode } from '../../../scripts/e2e/node-images.ts';
import { withImage } from '../../../scripts/e2e/operator-manifest.ts';
import { findRunningOperators } from '../../../scripts/e2e/running-operators.ts';
import { folderHash } from '../../../scripts/tools/folder-hash.ts';

describe('folderHash', () => {
  it('is equal for equal content, and changes with a name, mode, content or symlink', (t) => {
    const [one, same] = [createFolder(t), createFolder(t)];
    assert.equal(folderHash(one), folderHash(same));
    assert.match(folderHash(one), /^[0-9a-f]{12}$/);
    const hashes = new Set([folderHash(one)]);
    const changes = [
      () => writeFileSync(join(one, 'bin', 'run'), 'other'),
      () => chmodSync(join(one, 'bin', 'run'), 0o700),
      () => writeFileSync(join(one, 'more'), ''),
      () => symlinkSync('nowhere', join(one, 'link2')),
    ];
    for (const change of changes) {
      change();
      hashes.add(folderHash(one));
    }
    assert.equal(hashes.size, changes.length + 1);
  });
});

describe('isOnEveryNode', () => {
  const nodes = (...images: readonly (readonly string[] | null)[]): string =>
    JSON.stringify({ items: images.map((names) => ({ status: { images: [{ names: null }, { names }] } })) });

  it('finds an image by its name, with or without a registry prefix', () => {
    assert.equal(isOnEveryNode(nodes(['docker.io/library/quorate:1'], ['quorate:1']), 'quorate:1'), true);
  });

  it('is false if one node lacks the image', () => {
    assert.equal(isOnEveryNode(nodes(['quorate:1'], ['quorate:10']), 'quorate:1'), false);
    assert.equal(isOnEveryNode(nodes(['quorate:1'], null), 'quorate:1'), false);
  });

  it('is false if there are no nodes', () => {
    assert.equal(isOnEveryNode('{"items":[]}', 'quorate:1'), false);
  });
});

describe('withImage', () => {
  const deployment = {
    kind: 'Deployment',
    metadata: { name: 'operator', namespace: 'system' },
    spec: {
      template: {
        spec: {
          containers: [
            {
              name: 'operator',
              image: 'a:1',
              env: [
                { name: 'QUORATE_AGENT_IMAGE', value: 'a:1' },
                { name: 'X', value: 'y' },
              ],
            },
          ],
        },
      },
    },
  };
  const yaml = (...objects: readonly unknown[]): string =>
    objects.map((each) => JSON.stringify(each)).join('\n---\n');

  it('sets the image of the operator and the agents, and changes nothing else', () => {
    const service = { kind: 'Service', metadata: { name: 's' } };
    const { manifest, deployment: place } = withImage(
      yaml({ kind: 'CustomResourceDefinition' }, service, deployment),
      'b:2',
    );
    assert.deepEqual(place, { namespace: 'system', name: 'operator' });
    const [first, second, ...more] = parseAllDocuments(manifest).map((document): unknown => document.toJS());
    assert.deepEqual(more, []);
    assert.deepEqual(first, service);
    const text = JSON.stringify(second);
    assert.match(
      text,
      /"image":"b:2","env":\[\{"name":"X","value":"y"\},\{"name":"QUORATE_AGENT_IMAGE","value":"b:2"\}\]/,
    );
  });

  it('rejects a manifest with no operator or with two', () => {
    assert.throws(() => withImage(yaml({ kind: 'Service' }), 'b:2'), /has 0 Deployments/);
    assert.throws(() => withImage(yaml(deployment, deployment), 'b:2'), /has 2 Deployments/);
  });
});

describe('operatorsAtWork', () => {
  const at = Date.parse('2026-01-01T00:00:20Z');
  const lease = (name: string, holderIdentity: string | null, renewTime: string): unknown => ({
    metadata: { name, namespace: 'n' },
    spec: { holderIdentity, renewTime, leaseDurationSeconds: 15 },
  });
  const found = (...items: readonly unknown[]): readonly string[] =>
    findRunningOperators(JSON.stringify({ items }), at);

  it('returns the holder of a recently renewed Lease', () => {
    assert.deepEqual(found(lease('quorate-operator', 'me', '2026-01-01T00:00:10Z')), ['n (me)']);
  });

  it('ignores Leases that have expired, were released or have another name', () => {
    assert.deepEqual(
      found(
        lease('quorate-operator', 'me', '2025-12-31T23:59:00Z'),
        lease('quorate-operator', '', '2026-01-01T00:00:10Z'),
        lease('quorate-operator', null, '2026-01-01T00:00:10Z'),
        lease('other', 'me', '2026-01-01T00:00:10Z'),
        { metadata: { name: 'quorate-operator', namespace: 'n' } },
      ),
      [],
    );
  });
});

function createFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-hash-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin', 'run'), 'content');
  chmodSync(join(folder, 'bin', 'run'), 0o755);
  symlinkSync('bin/run', join(folder, 'link'));
  return folder;
}
