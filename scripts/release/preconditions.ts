import { existsSync } from 'node:fs';
import { runCommand } from '../run-command.ts';
import { checkReleaseVersion } from './version.ts';

export type ReleaseRequest = {
  readonly version: string;
  readonly repository?: string;
  readonly folder: string;
  readonly root: string;
};

/** The required tools, each with the expected `--version` output and installation advice. */
const TOOLS: readonly { readonly name: string; readonly versionPattern: RegExp; readonly remedy: string }[] =
  [
    { name: 'git', versionPattern: /^git version/, remedy: 'install git' },
    { name: 'tar', versionPattern: /GNU tar/, remedy: 'install GNU tar, and put it on the PATH as tar' },
    // Older versions write a different SBOM.
    {
      name: 'npm',
      versionPattern: /^(1[1-9]|[2-9]\d)\./,
      remedy: 'install npm 11 or newer, which comes with Node 24',
    },
    { name: 'dpkg-deb', versionPattern: /dpkg-deb/i, remedy: 'install dpkg' },
  ];

/** Returns why the release cannot be built and what to do, or undefined if all preconditions are met. */
export function checkReleasePreconditions({
  version,
  repository = '',
  folder,
  root,
}: ReleaseRequest): string | undefined {
  return (
    checkReleaseVersion(version) ??
    checkRepository(repository) ??
    checkOutputDirectory(folder) ??
    checkTools(root) ??
    checkPlatform() ??
    checkUncommittedChanges(root)
  );
}

/** An optional registry with a port, then lowercase path components. A tag or a digest is not allowed. */
const REPOSITORY = /^([a-z0-9.-]+(:\d+)?\/)?[a-z0-9][a-z0-9._-]*(\/[a-z0-9][a-z0-9._-]*)*$/;

function checkRepository(repository: string): string | undefined {
  return repository === '' || REPOSITORY.test(repository)
    ? undefined
    : `"${repository}" is not an image repository. Use lowercase letters and no tag, as in REPOSITORY=registry.example/quorate.`;
}

function checkOutputDirectory(folder: string): string | undefined {
  return existsSync(folder)
    ? `${folder} already exists. Delete it, or choose another directory with DIR=DIRECTORY.`
    : undefined;
}

/** The image contains a V8 code cache, which Node generates for the machine that it runs on. */
function checkPlatform(): string | undefined {
  const machine = `${process.platform}-${process.arch}`;
  return machine === 'linux-x64'
    ? undefined
    : `Releases must be built on Linux x64, but this machine is ${machine}. Use a Linux x64 machine or virtual machine.`;
}

function checkTools(root: string): string | undefined {
  for (const { name, versionPattern, remedy } of TOOLS) {
    const { code, stdout } = runCommand([name, '--version'], { cwd: root });
    if (code !== 0 || !versionPattern.test(stdout)) {
      return `A release needs ${name}, which is missing or is an unsupported version: ${remedy}.`;
    }
  }
  return undefined;
}

/** Returns a message if `root` is not a git repository or has uncommitted changes. */
export function checkUncommittedChanges(root: string): string | undefined {
  const { code, stdout: status } = runCommand(['git', 'status', '--porcelain'], { cwd: root });
  if (code !== 0) {
    return `This command works on a commit, but ${root} is not a git repository. Run this command in a clone.`;
  }
  const [first, ...others] = status.split('\n').filter((line) => line !== '');
  if (first === undefined) {
    return undefined;
  }
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return `This command works on a commit, but there are uncommitted changes in ${first.slice(3)}${more}. Commit them, or stash them with \`git stash --include-untracked\`.`;
}
