import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';

/** Returns the user's cache directory. A relative `XDG_CACHE_HOME` must be ignored (XDG Base Directory 0.8). */
export function cacheDirectoryOf(environment: Readonly<Record<string, string | undefined>>): string {
  const configured = environment['XDG_CACHE_HOME'];
  return configured !== undefined && isAbsolute(configured) ? configured : join(homedir(), '.cache');
}
