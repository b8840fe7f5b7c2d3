import { access, constants, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommand } from '../../src/runtime/run-command.ts';
import { cacheDirectoryOf } from './cache-directory.ts';
import { folderHash } from './folder-hash.ts';
import type { GoTool, OwnGoTool } from './go-tools.ts';
import { assertPrepared } from './prepared-tools.ts';

/** Helm takes two minutes on two cores; one slow core that also downloads its modules may take ten times that. */
const BUILD_TIMEOUT_MS = 20 * 60_000;
/** How much of go's last words is shown. */
const COMPLAINT_CHARS_MAX = 500;

type Environment = Readonly<Record<string, string | undefined>>;

/** The program that `tool` is: from the cache, or built into it. @throws Error that says what to do */
export function ensureGoTool(
  tool: GoTool,
  environment: Environment = process.env,
  signal: AbortSignal = AbortSignal.timeout(BUILD_TIMEOUT_MS),
): Promise<string> {
  const { name, version, tags } = tool;
  const tagged = tags === undefined ? [] : [`-tags=${tags}`];
  const build = { name, version, args: ['install', ...LEAN, ...tagged, `${tool.package}@${version}`] };
  return ensureBuilt(build, environment, signal);
}

/** The same for a Go program of this repository, which is built anew when anything in its folder has changed. */
export function ensureOwnGoTool(
  tool: OwnGoTool,
  environment: Environment = process.env,
  signal: AbortSignal = AbortSignal.timeout(BUILD_TIMEOUT_MS),
): Promise<string> {
  const folder = join(import.meta.dirname, '..', '..', tool.folder);
  const build = {
    name: tool.name,
    version: folderHash(folder),
    args: ['install', ...LEAN, '.'],
    cwd: folder,
  };
  return ensureBuilt(build, environment, signal);
}

type Build = {
  readonly name: string;
  readonly version: string;
  /** Of go, which puts the program into GOBIN. */
  readonly args: readonly string[];
  readonly cwd?: string;
};

const LEAN = ['-trimpath', '-ldflags=-s -w'];

async function ensureBuilt(build: Build, environment: Environment, signal: AbortSignal): Promise<string> {
  assertPrepared(build.name, environment);
  const cache = join(cacheDirectoryOf(environment), 'quorate', 'tools');
  const place = join(cache, `${build.name}@${build.version}`);
  const program = join(place, build.name);
  if (await isProgram(program)) {
    return program;
  }
  process.stderr.write(`Building ${build.name} ${build.version} from its Go module …\n`);
  await mkdir(cache, { recursive: true });
  const staging = await mkdtemp(join(cache, '.staging-'));
  try {
    await runGo(build, staging, environment, signal);
    await mkdir(place, { recursive: true });
    // By one rename: whoever looks meanwhile finds all of it or nothing.
    await rename(join(staging, build.name), program);
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
  return program;
}

async function runGo(
  { name, version, args, cwd }: Build,
  folder: string,
  environment: Environment,
  signal: AbortSignal,
): Promise<void> {
  const built = await runCommand(
    {
      file: 'go',
      args,
      ...(cwd === undefined ? {} : { cwd }),
      environment: { ...environment, GOBIN: folder, CGO_ENABLED: '0', GO111MODULE: 'on', GOFLAGS: '' },
      timeoutMs: BUILD_TIMEOUT_MS,
    },
    signal,
  );
  if (built.kind === 'exited' && built.code === 0) {
    return;
  }
  const why =
    built.kind === 'not-started'
      ? 'there is no go on the PATH; install Go (go.dev/dl)'
      : built.output.trim().slice(-COMPLAINT_CHARS_MAX);
  throw new Error(`${name} ${version} cannot be built: ${why}`);
}

function isProgram(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}
