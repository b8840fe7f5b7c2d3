// Preloaded before the launcher. On exit, writes the program's V8 code cache to $CODE_FILE. The cache contains the
// functions that have run by then. V8 compiles all other functions on demand, as usual.
'use strict';

const { writeFileSync } = require('node:fs');
const vm = require('node:vm');

// The cache records the current V8 flags, which must be the flags with which the process started.
require('node:v8').setFlagsFromString = () => undefined;

const { Script } = vm;
let program;
vm.Script = class extends Script {
  constructor(...args) {
    super(...args);
    program = this;
  }
};
process.on('exit', () => writeFileSync(process.env.CODE_FILE, program.createCachedData()));
