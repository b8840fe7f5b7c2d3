import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import type { MethodDefinition } from '@grpc/grpc-js';
import { build } from 'esbuild';
import { parsedProtosPlugin } from '../../scripts/slim/parsed-protos-plugin.ts';

type Services = Readonly<Record<string, Readonly<Record<string, MethodDefinition<object, object>>>>>;
type Loader = { readonly loadSync: (path: string, options: object) => Services };

const root = join(import.meta.dirname, '..', '..');
const PROTO = join(root, 'node_modules', 'etcd3', 'proto', 'rpc.proto');
/** The options that etcd3 passes. */
const OPTIONS = { keepCase: true, longs: String, enums: String, defaults: true, oneofs: true };

it('serializes and deserializes etcd calls exactly as the full loader does', async (t) => {
  const slim = (await slimLoader(t)).loadSync(PROTO, OPTIONS);
  const etcd3 = createRequire(import.meta.resolve('etcd3'));
  const full = (etcd3('@grpc/proto-loader') as Loader).loadSync(PROTO, OPTIONS);
  // The full loader also returns message descriptors, which have a `format` property.
  const names = Object.keys(full).filter((name) => !('format' in (full[name] ?? {})));
  assert.deepEqual(Object.keys(slim).toSorted(), names.toSorted());
  for (const name of names) {
    assert.deepEqual(Object.keys(slim[name] ?? {}), Object.keys(full[name] ?? {}));
    for (const [call, expected] of Object.entries(full[name] ?? {})) {
      const actual = slim[name]?.[call];
      assert.ok(actual !== undefined);
      for (const property of ['path', 'requestStream', 'responseStream', 'originalName'] as const) {
        assert.equal(actual[property], expected[property], `${call}.${property}`);
      }
      assert.deepEqual(
        actual.responseDeserialize(Buffer.alloc(0)),
        expected.responseDeserialize(Buffer.alloc(0)),
      );
    }
  }
  const put = { key: Buffer.from('k'), value: Buffer.from('v'), lease: '7587881812340152338' };
  const sent = full['etcdserverpb.KV']?.['Put']?.requestSerialize(put);
  assert.deepEqual(slim['etcdserverpb.KV']?.['Put']?.requestSerialize(put), sent);
  const answer = { header: { cluster_id: '14841639068965178418' }, kvs: [put], more: true, count: '1' };
  const received = full['etcdserverpb.KV']?.['Range']?.responseSerialize(answer) ?? Buffer.alloc(0);
  assert.deepEqual(
    slim['etcdserverpb.KV']?.['Range']?.responseDeserialize(received),
    full['etcdserverpb.KV']?.['Range']?.responseDeserialize(received),
  );
});

/** Bundles the slim loader as the real build does, and loads it. */
async function slimLoader(t: TestContext): Promise<Loader> {
  const folder = mkdtempSync(join(tmpdir(), 'slim-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const outfile = join(folder, 'loader.cjs');
  await build({
    absWorkingDir: root,
    entryPoints: [join(root, 'scripts', 'slim', 'proto-loader.cjs')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    plugins: [parsedProtosPlugin],
  });
  return createRequire(import.meta.url)(outfile) as Loader;
}
