import { createHash } from 'node:crypto';
import { readFile, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { certificatesIn, isKeyOf } from './read-certificate.ts';

/** The files of a mounted Secret, all of the same version. */
export type MountedTls = TlsMaterial & {
  /** SHA-256 of the certificate's file, as hex. */
  readonly certificateDigest: string;
  /** SHA-256 of the CAs' file, as hex. */
  readonly caDigest: string;
};

export type TlsReading =
  | { readonly kind: 'read'; readonly material: MountedTls }
  | { readonly kind: 'unreadable'; readonly why: string };

/** Names of the files, as in Secrets of type kubernetes.io/tls and as cert-manager writes them. */
export const TLS_FILES = { certificate: 'tls.crt', key: 'tls.key', ca: 'ca.crt' } as const;

/** A chain and a key have a few KiB, a bundle of CAs a few more. */
const FILE_BYTES_MAX = 256 * 1024;
/** The kubelet (1.34) replaces all files of a volume at once by switching this link. */
const SWAPPED_LINK = '..data';

/** Reads the current files of the Secret that is mounted at `folder`. Never throws. */
export async function readTlsFolder(folder: string, signal: AbortSignal): Promise<TlsReading> {
  try {
    const place = await realpath(join(folder, SWAPPED_LINK)).catch(() => folder);
    // One after another, so that it is always the same one that is said to be missing.
    const certificate = await readBounded(join(place, TLS_FILES.certificate), signal);
    const key = await readBounded(join(place, TLS_FILES.key), signal);
    const ca = await readBounded(join(place, TLS_FILES.ca), signal);
    const why = whyUnusable(certificate, key, ca);
    return why === undefined
      ? { kind: 'read', material: materialOf(certificate, key, ca) }
      : { kind: 'unreadable', why: `${folder}: ${why}` };
  } catch (error) {
    return { kind: 'unreadable', why: error instanceof Error ? error.message : String(error) };
  }
}

function whyUnusable(certificate: string, key: string, ca: string): string | undefined {
  if (certificatesIn(certificate).length === 0) {
    return `${TLS_FILES.certificate} holds no certificate`;
  }
  if (!isKeyOf(certificate, key)) {
    return `${TLS_FILES.key} is not the key of ${TLS_FILES.certificate}`;
  }
  return certificatesIn(ca).length === 0 ? `${TLS_FILES.ca} holds no certificate` : undefined;
}

function materialOf(certificate: string, key: string, ca: string): MountedTls {
  return {
    certificate,
    key,
    ca,
    certificateDigest: digestOf(certificate),
    caDigest: digestOf(ca),
  };
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

async function readBounded(path: string, signal: AbortSignal): Promise<string> {
  const { size } = await stat(path);
  if (size > FILE_BYTES_MAX) {
    throw new Error(`${path} is ${size} bytes long; ${FILE_BYTES_MAX} are read at most`);
  }
  return readFile(path, { encoding: 'utf8', signal });
}
