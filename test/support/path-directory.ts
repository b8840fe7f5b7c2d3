import { accessSync, constants, mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Fills `folder` with links to `programs`, for use as a PATH that has only these programs. Returns `folder`. */
export function createPathDirectory(folder: string, programs: readonly string[]): string {
  mkdirSync(folder, { recursive: true });
  for (const name of programs) {
    symlinkSync(whereIs(name), join(folder, name));
  }
  return folder;
}

function whereIs(name: string): string {
  const places = (process.env['PATH'] ?? '').split(delimiter).map((place) => join(place, name));
  const found = places.find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
  if (found === undefined) {
    throw new Error(`${name} was not found on the PATH`);
  }
  return found;
}
