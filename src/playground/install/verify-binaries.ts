import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { runCommand } from '../../runtime/run-external-command.ts';
import {
  binariesIn,
  ETCD_PROGRAMS,
  type EtcdProgram,
  type EtcdSource,
  type EtcdSourceResult,
  type InstallDeps,
} from './etcd-binaries.ts';

/** Allows for a cold start from a slow disk. Each binary is about 30 MB. */
const VERSION_TIMEOUT_MS = 30_000;

/** How to query the version of each binary, and the expected output (etcd 3.5 to 3.7; etcdctl has no `--version`). */
const VERSION_COMMANDS: Readonly<Record<EtcdProgram, { readonly arg: string; readonly answer: RegExp }>> = {
  etcd: { arg: '--version', answer: /^etcd Version: v?(\S+)$/m },
  etcdctl: { arg: 'version', answer: /^etcdctl version: v?(\S+)$/m },
  etcdutl: { arg: 'version', answer: /^etcdutl version: v?(\S+)$/m },
};

/** Runs each binary in `directory`, and returns the binaries if they all report `version`. */
export async function verifyBinaries(
  directory: string,
  version: string,
  source: EtcdSource,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult> {
  const binaries = binariesIn(directory, version, source);
  const problems = await Promise.all(
    ETCD_PROGRAMS.map((program) => checkBinary(program, binaries[program], version, deps, signal)),
  );
  const refused = problems.find((problem) => problem !== undefined);
  return refused === undefined ? binaries : { refused };
}

async function checkBinary(
  program: EtcdProgram,
  file: string,
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { arg, answer } = VERSION_COMMANDS[program];
  const result = await runCommand(
    { file, args: [arg], environment: deps.environment, timeoutMs: VERSION_TIMEOUT_MS },
    signal,
  );
  if (result.kind === 'not-started') {
    return result.reason === 'ENOENT'
      ? `${program} was not found in ${dirname(file)}`
      : `${file} cannot be run: ${result.reason}`;
  }
  const reported = answer.exec(result.output)?.[1];
  if (reported === undefined || result.kind !== 'exited' || result.code !== 0) {
    return `${file} did not report its version`;
  }
  return reported === version ? undefined : `${file} is version ${reported}`;
}

/**
 * Returns the binaries that `$ETCD_BIN` points to. Its value is a directory, or the path of the etcd binary with
 * etcdctl and etcdutl in the same directory. Returns undefined if the variable is not set.
 */
export async function binariesFromEnvironment(
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult | undefined> {
  const named = deps.environment['ETCD_BIN'];
  if (named === undefined || named === '') {
    return undefined;
  }
  const path = resolve(named);
  if (!existsSync(path)) {
    return { refused: `ETCD_BIN=${named} does not exist` };
  }
  return verifyBinaries(
    statSync(path).isDirectory() ? path : dirname(path),
    version,
    'ETCD_BIN',
    deps,
    signal,
  );
}
