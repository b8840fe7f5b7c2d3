import assert from 'node:assert/strict';
import { it } from 'node:test';
import { LEDGER_FILE, programFiles } from '../support/program-pod.ts';

it('mounts the writers with everything that they import, in one directory', () => {
  const files = programFiles([
    'writer-program.ts',
    'grpc-writer-program.ts',
    'gateway-client.ts',
    LEDGER_FILE,
  ]);
  const imports = Object.values(files).flatMap((text) => text.match(/(?<= from ')(?!node:)[^']+/g) ?? []);
  assert.deepEqual(new Set(imports), new Set(['./gateway-client.ts', './write-ledger.ts']));
  assert.ok('write-ledger.ts' in files);
});
