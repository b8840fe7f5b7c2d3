/** Locates the files of a Go module, such as its CRDs, in the module cache. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import * as v from 'valibot';

type GoModule = {
  readonly module: string;
  /** If unset, the go.mod in `requiredBy` selects the version. */
  readonly version?: string;
  readonly requiredBy?: string;
  /** The value of GOTOOLCHAIN, for a module that needs a newer Go. */
  readonly toolchain?: string;
};

const downloadSchema = v.pipe(v.string(), v.parseJson(), v.object({ Dir: v.string() }));

/** Returns the read-only directory of a module, and downloads the module first if it is not cached. */
export async function downloadGoModule(
  { module, version, requiredBy, toolchain }: GoModule,
  environment: Readonly<Record<string, string | undefined>>,
  signal: AbortSignal,
): Promise<string> {
  const query = version === undefined ? module : `${module}@${version}`;
  const env = { ...environment, GOFLAGS: '', ...(toolchain === undefined ? {} : { GOTOOLCHAIN: toolchain }) };
  const args = ['mod', 'download', '-json', query];
  const { stdout } = await promisify(execFile)('go', args, { cwd: requiredBy, env, signal }).catch(
    (error: Error & { stdout?: string }) => {
      // With -json, go prints the reason to stdout.
      throw new Error(`failed to download ${query}: ${error.stdout || error.message}`, { cause: error });
    },
  );
  return v.parse(downloadSchema, stdout).Dir;
}
