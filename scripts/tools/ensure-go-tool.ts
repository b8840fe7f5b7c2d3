import { access, constants, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommand } from '../../src/runtime/run-external-command.ts';
import { cacheDirectoryOf } from './cache-directory.ts';
import { folderHash } from './folder-hash.ts';
import { downloadGoModule } from './go-module.ts';
import type { GoModuleTool, GoTool, OwnGoTool } from './go-tools.ts';
import { assertPrepared } from './prepared-tools.ts';

/**
 * Building Helm takes two minutes on two cores. One slow core that also downloads the modules can take ten times as
 * long.
 */
const BUILD_TIMEOUT_MS = 20 * 60_000;
/** How much of the end of go's output an error message shows. */
const OUTPUT_CHARS_MAX = 500;

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the path of a tool's binary, and builds it first if it is not cached. @throws Error that says what to do */
export function ensureGoTool(
  tool: GoTool,
  environment: Environment = process.env,
  signal: AbortSignal = AbortSignal.timeout(BUILD_TIMEOUT_MS),
): Promise<string> {
  const { name, version, tags } = tool;
  const tagged = tags === undefined ? [] : [`-tags=${tags}`];
  const build = {
    name,
    version,
    prepare: () => ({ args: ['install', ...SMALL_BINARY_FLAGS, ...tagged, `${tool.package}@${version}`] }),
  };
  return ensureBuilt(build, environment, signal);
}

/** Returns the path of a Go program from this repository, and rebuilds it if any file in its directory has changed. */
export function ensureOwnGoTool(
  tool: OwnGoTool,
  environment: Environment = process.env,
  signal: AbortSignal = AbortSignal.timeout(BUILD_TIMEOUT_MS),
): Promise<string> {
  const folder = join(import.meta.dirname, '..', '..', tool.folder);
  const build = {
    name: tool.name,
    version: folderHash(folder),
    prepare: () => ({ args: ['install', ...SMALL_BINARY_FLAGS, '.'], cwd: folder }),
  };
  return ensureBuilt(build, environment, signal);
}

/** Returns the path of a tool's binary, and builds it first with the `replace` directives of its module. */
export function ensureGoModuleTool(
  { name, module, version, toolchain }: GoModuleTool,
  environment: Environment = process.env,
  signal: AbortSignal = AbortSignal.timeout(BUILD_TIMEOUT_MS),
): Promise<string> {
  const prepare = async (staging: string) => {
    const cwd = await downloadGoModule({ module, version, toolchain }, environment, signal);
    // A published module does not contain its nested modules, so Go must download their required versions instead.
    const text = (await readFile(join(cwd, 'go.mod'), 'utf8')).replace(/^replace \S+ => \.\/.*$/gm, '');
    await writeFile(join(staging, 'go.mod'), text);
    await writeFile(join(staging, 'go.sum'), await readFile(join(cwd, 'go.sum')));
    const flags = ['-mod=mod', `-modfile=${join(staging, 'go.mod')}`, ...SMALL_BINARY_FLAGS];
    return { args: ['install', ...flags, '.'], cwd };
  };
  return ensureBuilt({ name, version, prepare }, { ...environment, GOTOOLCHAIN: toolchain }, signal);
}

type GoCommand = {
  /** The arguments for go, which installs the program into GOBIN. */
  readonly args: readonly string[];
  readonly cwd?: string;
};

type Build = {
  readonly name: string;
  readonly version: string;
  /** Returns the build command. Called only if the program is not cached, with a directory for temporary files. */
  readonly prepare: (staging: string) => GoCommand | Promise<GoCommand>;
};

const SMALL_BINARY_FLAGS = ['-trimpath', '-ldflags=-s -w'];

async function ensureBuilt(build: Build, environment: Environment, signal: AbortSignal): Promise<string> {
  assertPrepared(build.name, environment);
  const cache = join(cacheDirectoryOf(environment), 'quorate', 'tools');
  const directory = join(cache, `${build.name}@${build.version}`);
  const program = join(directory, build.name);
  if (await isExecutable(program)) {
    return program;
  }
  process.stderr.write(`Building ${build.name} ${build.version} from its Go module …\n`);
  await mkdir(cache, { recursive: true });
  const staging = await mkdtemp(join(cache, '.staging-'));
  try {
    await runGo(build, staging, environment, signal);
    await mkdir(directory, { recursive: true });
    // Rename atomically, so that a concurrent process never sees a partial binary.
    await rename(join(staging, build.name), program);
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
  return program;
}

async function runGo(
  { name, version, prepare }: Build,
  folder: string,
  environment: Environment,
  signal: AbortSignal,
): Promise<void> {
  const { args, cwd } = await prepare(folder);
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
      ? 'go is not on the PATH; install Go (go.dev/dl)'
      : built.output.trim().slice(-OUTPUT_CHARS_MAX);
  throw new Error(`failed to build ${name} ${version}: ${why}`);
}

function isExecutable(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}
