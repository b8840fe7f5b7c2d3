import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Packages are downloaded, and a mirror can be slow. */
const TOOL_TIMEOUT_MS = 10 * 60_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
/** How much of the end of stderr an error message shows. */
const STDERR_CHARS_MAX = 500;

/** Runs `program` and returns its stdout. @throws Error with its stderr if it fails, or if it is not installed */
export async function runTool(program: string, args: readonly string[], cwd: string): Promise<string> {
  const limits = { timeout: TOOL_TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
  try {
    const { stdout } = await promisify(execFile)(program, args, { cwd, ...limits });
    return stdout;
  } catch (error) {
    throw new Error(`${program} ${args[0]} failed: ${describeFailure(error)}`, { cause: error });
  }
}

function describeFailure(error: unknown): string {
  const { code, stderr = '' } = Object(error);
  if (code === 'ENOENT') {
    return `${Object(error).path} is not on the PATH`;
  }
  return String(stderr).trim().slice(-STDERR_CHARS_MAX) || String(error);
}
