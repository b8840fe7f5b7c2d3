/**
 * Installs the Kubernetes binaries that the integration tests run. It takes them from conda-forge if micromamba is
 * on the PATH, and otherwise builds them from the Kubernetes Go module:
 *
 *     node scripts/tools/ensure-kubernetes.ts [OTHER PROGRAM]…
 */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import { installFromConda } from './ensure-conda-tool.ts';
import { kubernetesBinDirectory, kubernetesVersion } from './kubernetes-binaries.ts';

const VERSION = kubernetesVersion();
const PROGRAMS = ['kube-apiserver', 'kubectl', ...process.argv.slice(2)];

const folder = dirname(kubernetesBinDirectory());
const missing = PROGRAMS.filter((name) => !existsSync(join(folder, 'bin', name)));
if (missing.length > 0) {
  mkdirSync(join(folder, 'bin'), { recursive: true });
  if (!installPrebuilt(missing)) {
    build(missing);
  }
}

/** Returns false if micromamba is not installed or cannot get this version. */
function installPrebuilt(programs: readonly string[]): boolean {
  const packages = ['server', 'client'].map((part) => `kubernetes-${part}=${VERSION.slice(1)}`);
  const problem = installFromConda(packages, programs, join(folder, 'bin'));
  if (problem !== undefined) {
    process.stderr.write(`No prebuilt Kubernetes ${VERSION}: ${problem}\n`);
  }
  return problem === undefined;
}

function build(programs: readonly string[]): void {
  process.stderr.write(
    `Building ${programs.join(' and ')} ${VERSION} from Go modules, which takes ten minutes on two cores …\n`,
  );
  const staging = mkdtempSync(join(folder, '.staging-'));
  try {
    writeFileSync(join(staging, 'go.mod'), moduleFile());
    for (const name of programs) {
      // -mod=mod lets go complete the go.mod file and write its go.sum.
      const args = ['build', '-mod=mod', '-trimpath', `-ldflags=${linkerFlags()}`, '-o', name];
      go([...args, `k8s.io/kubernetes/cmd/${name}`], staging);
      // Rename atomically, so that a concurrent process never sees a partial binary.
      renameSync(join(staging, name), join(folder, 'bin', name));
    }
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

/**
 * Returns a go.mod for a wrapper module. The Kubernetes go.mod replaces its staging modules with directories that the
 * published module does not contain.
 */
function moduleFile(): string {
  const found = go(['mod', 'download', '-json', `k8s.io/kubernetes@${VERSION}`], undefined);
  const { GoMod: path } = v.parse(v.pipe(v.string(), v.parseJson(), v.object({ GoMod: v.string() })), found);
  const text = readFileSync(path, 'utf8');
  const language = text.match(/^(go|godebug) .*$/gm) ?? [];
  const staged = [...text.matchAll(/^\s*(\S+) => \.\/staging\//gm)].map(([, module]) => module);
  const version = VERSION.replace(/^v1\./, 'v0.');
  return [
    'module quorate.invalid/kubernetes-build',
    ...language,
    `require k8s.io/kubernetes ${VERSION}`,
    ...staged.map((module) => `replace ${module} => ${module} ${version}`),
    '',
  ].join('\n\n');
}

/**
 * Returns linker flags that embed the version. A server that does not know its version does not serve its newer fields.
 */
function linkerFlags(): string {
  const minor = VERSION.split('.')[1];
  const versionInfo = {
    gitVersion: VERSION,
    gitMajor: '1',
    gitMinor: minor,
    gitTreeState: 'clean',
    gitCommit: VERSION,
  };
  const names = ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version'];
  const sets = names.flatMap((name) =>
    Object.entries(versionInfo).map(([key, value]) => `-X ${name}.${key}=${value}`),
  );
  return ['-s', '-w', ...sets].join(' ');
}

function go(args: readonly string[], cwd: string | undefined): string {
  const { status, stdout, stderr, error } = spawnSync('go', args, {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, CGO_ENABLED: '0', GO111MODULE: 'on', GOWORK: 'off', GOFLAGS: '' },
  });
  if (status !== 0) {
    const why =
      error === undefined ? stderr.trim().slice(-2_000) : 'go is not on the PATH; install Go (go.dev/dl)';
    throw new Error(`go ${args[0]} failed: ${why}`);
  }
  return stdout;
}
