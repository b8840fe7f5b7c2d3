import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..');
/** Directories that are not committed. */
const LEFT_OUT = new Set(['.git', 'node_modules', 'dist', '.cache', 'coverage']);

/**
 * Creates a repository at `folder`, which must not exist, with one commit of this checkout and its uncommitted changes.
 */
export function commitCopy(folder: string): void {
  // Copy each entry separately, because a directory cannot be copied into itself.
  for (const name of readdirSync(ROOT).filter((each) => !LEFT_OUT.has(each))) {
    cpSync(join(ROOT, name), join(folder, name), { recursive: true });
  }
  execFileSync('git', ['init', '--quiet'], { cwd: folder });
  commitAll(folder);
}

/** Commits all changes in the repository at `folder`. */
export function commitAll(folder: string): void {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.invalid'];
  execFileSync('git', ['add', '.'], { cwd: folder });
  execFileSync('git', [...author, 'commit', '--quiet', '--message=all'], { cwd: folder });
}
