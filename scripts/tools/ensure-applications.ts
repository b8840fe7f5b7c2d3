/** Installs the applications that the recipes in the manual are tested with. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assertPrepared } from './prepared-tools.ts';

const CONDA_PACKAGES = ['postgresql=18.6', 'python=3.12', 'pip'];
const PYTHON_PACKAGES = [
  'patroni[etcd3]==4.1.5',
  'psycopg2-binary==2.9.13',
  'etcd3==0.12.0',
  'protobuf==3.20.3',
];
const INSTALL_MS_MAX = 15 * 60_000;

/** Returns the directory with the programs. It is not in the user's cache, because PostgreSQL cannot run as root. */
export function ensureApplications(): string {
  assertPrepared('applications', process.env);
  const digest = createHash('sha256')
    .update([...CONDA_PACKAGES, ...PYTHON_PACKAGES].join())
    .digest('hex')
    .slice(0, 12);
  const prefix = join(tmpdir(), `quorate-applications-${process.getuid?.()}-${digest}`);
  const stamp = join(prefix, 'installed');
  if (!existsSync(stamp)) {
    const run = (program: string, ...args: string[]): void =>
      void execFileSync(program, args, { stdio: ['ignore', 'ignore', 'inherit'], timeout: INSTALL_MS_MAX });
    run(
      'micromamba',
      'create',
      '--quiet',
      '--yes',
      '--prefix',
      prefix,
      '--channel',
      'conda-forge',
      ...CONDA_PACKAGES,
    );
    run(join(prefix, 'bin', 'python'), '-m', 'pip', 'install', '--quiet', ...PYTHON_PACKAGES);
    writeFileSync(stamp, '');
  }
  return join(prefix, 'bin');
}
