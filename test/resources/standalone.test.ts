import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { renderStandalone } from '../../scripts/generate-standalone.ts';
import { valueAt } from '../support/real-api-server-client.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const FILES = renderStandalone(ROOT);
const OBJECTS = parseAllDocuments(FILES.get('manifests/standalone/etcd.yaml') ?? '').map((each) =>
  each.toJS(),
);

describe('the standalone manifests', () => {
  for (const [path, text] of FILES) {
    it(`match ${path} (if not, run scripts/generate-standalone.ts)`, () => {
      assert.equal(readFileSync(join(ROOT, path), 'utf8'), text);
    });
  }

  it('have no owner and no namespace', () => {
    for (const object of OBJECTS) {
      assert.equal(valueAt(object, 'metadata.ownerReferences'), undefined);
      assert.equal(valueAt(object, 'metadata.namespace'), undefined);
    }
  });

  it('do not include the formation record, because applying it would reset a formed cluster', () => {
    const names = OBJECTS.map((object) => `${object.kind} ${object.metadata.name}`);
    assert.ok(names.includes('StatefulSet etcd'));
    assert.ok(!names.includes('ConfigMap etcd-formation'));
  });

  it('create the formation record from the name and UID of the StatefulSet', () => {
    const template = FILES.get('manifests/standalone/formation.gotemplate') ?? '';
    const text = template
      .replace(/^\{\{\/\*.*?\*\/ -\}\}\s*/s, '')
      .replace(/\{\{range.*\{\{end\}\}/, '8')
      .replaceAll(/\{\{\.metadata\.([a-z]+)\}\}/g, 'the-$1');
    const { metadata, data } = parse(text);
    assert.deepEqual([metadata.name, metadata.namespace], ['the-name-formation', 'the-namespace']);
    assert.deepEqual(JSON.parse(data.record), {
      format: 1,
      phase: 'Unformed',
      clusterUid: 'the-uid',
      generation: 1,
      maxLearners: 8,
    });
  });
});
