import { readFile, stat } from 'node:fs/promises';
import type { MarkerFinding } from '../../model/member-volume-state.ts';
import { parseMarker } from '../../model/volume-identity-marker.ts';
import { errorCode } from '../../runtime/error-text.ts';

/** A marker has a few hundred bytes. A file over this limit is not a marker. */
const MARKER_BYTES_MAX = 64 * 1024;

/**
 * Reads the marker at `path`.
 * @throws Error if the file is unreadable or needs a newer release. Such a marker must not be replaced.
 */
export async function readMarker(path: string): Promise<MarkerFinding> {
  try {
    const { size } = await stat(path);
    if (size > MARKER_BYTES_MAX) {
      return { kind: 'invalid', why: `the file is ${size} bytes long` };
    }
    const parsed = parseMarker(await readFile(path, 'utf8'));
    if (!('invalid' in parsed)) {
      return { kind: 'present', marker: parsed };
    }
    if (parsed.isNewer === true) {
      throw new Error(`${path}: ${parsed.invalid}`);
    }
    return { kind: 'invalid', why: parsed.invalid };
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return { kind: 'none' };
    }
    throw error;
  }
}
