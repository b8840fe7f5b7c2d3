// Starts program.cjs with its V8 code cache, which shortens the time to an agent's first decision by a third.
// V8 rejects a cache from another V8 version or with incompatible flags, and then compiles the source as usual.
// V8 matches a cache to its source only by length, so these files must always be written together.
'use strict';

const { readFileSync } = require('node:fs');
const { join } = require('node:path');
const { constants, Script } = require('node:vm');

const path = join(__dirname, 'program.cjs');
// esbuild writes ASCII, and a one-byte string uses half the memory.
const source = readFileSync(path, 'latin1');
const script = new Script(`(function (exports, require, module, __filename, __dirname) {${source}\n})`, {
  // The file name is part of the code cache, which must not depend on the build directory.
  filename: '/app/bin/program.cjs',
  cachedData: readCode(join(__dirname, 'program.code')),
  importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
});
script.runInThisContext().call(exports, exports, require, module, path, __dirname);

function readCode(file) {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}
