import { existsSync } from 'node:fs';
import { runTool } from './run-tool.ts';
import { versionRefusal } from './version.ts';

export type Wish = {
  readonly version: string;
  readonly repository?: string;
  readonly folder: string;
  readonly root: string;
};

/** What has to be installed, how to see that it is the right one, and where it comes from. */
const TOOLS: readonly { readonly name: string; readonly says: RegExp; readonly remedy: string }[] = [
  { name: 'git', says: /^git version/, remedy: 'install git' },
  { name: 'tar', says: /GNU tar/, remedy: 'install GNU tar and have it on the PATH as tar' },
  // Older ones write another bill of materials.
  { name: 'npm', says: /^(1[1-9]|[2-9]\d)\./, remedy: 'install npm 11 or newer, which comes with Node 24' },
  { name: 'dpkg-deb', says: /dpkg-deb/i, remedy: 'install dpkg' },
];

/** Why nothing is released, in one sentence with a remedy; undefined when everything is fine. */
export async function releaseRefusal({
  version,
  repository = '',
  folder,
  root,
}: Wish): Promise<string | undefined> {
  return (
    versionRefusal(version) ??
    repositoryRefusal(repository) ??
    folderRefusal(folder) ??
    (await toolRefusal(root)) ??
    machineRefusal() ??
    (await changesRefusal(root))
  );
}

/** An optional registry with a port, then lowercase path components. A tag or a digest is not allowed. */
const REPOSITORY = /^([a-z0-9.-]+(:\d+)?\/)?[a-z0-9][a-z0-9._-]*(\/[a-z0-9][a-z0-9._-]*)*$/;

function repositoryRefusal(repository: string): string | undefined {
  return repository === '' || REPOSITORY.test(repository)
    ? undefined
    : `"${repository}" is not an image repository. Use lowercase letters and no tag, as in REPOSITORY=registry.example/quorate.`;
}

function folderRefusal(folder: string): string | undefined {
  return existsSync(folder)
    ? `${folder} is there already: delete it, or name another folder with DIR=FOLDER.`
    : undefined;
}

/** The image brings code that Node has compiled, and it compiles for the machine it runs on. */
function machineRefusal(): string | undefined {
  const machine = `${process.platform}-${process.arch}`;
  return machine === 'linux-x64'
    ? undefined
    : `Releases are made on Linux on x64, and this is ${machine}: run it there, in a virtual machine if need be.`;
}

async function toolRefusal(root: string): Promise<string | undefined> {
  for (const { name, says, remedy } of TOOLS) {
    const words = await runTool(name, ['--version'], root).catch(() => '');
    if (!says.test(words)) {
      return `A release needs ${name}, which is missing here or is another one: ${remedy}.`;
    }
  }
  return undefined;
}

/** The same for what has changed since the last commit of `root`. */
export async function changesRefusal(root: string): Promise<string | undefined> {
  const status = await runTool('git', ['status', '--porcelain'], root).catch(() => undefined);
  if (status === undefined) {
    return `A release is made of a commit, and ${root} is no git repository: run it in a clone.`;
  }
  const [first, ...others] = status.split('\n').filter((line) => line !== '');
  if (first === undefined) {
    return undefined;
  }
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return `A release is made of a commit, and ${first.slice(3)}${more} changed since: commit that, or put it aside with \`git stash --include-untracked\`.`;
}
