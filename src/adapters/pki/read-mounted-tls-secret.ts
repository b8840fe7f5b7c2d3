import { createHash } from 'node:crypto';
import { readFile, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { TLS_FILES, type TlsMaterial } from '../../runtime/tls-material.ts';
import { certificatesIn, isKeyOf } from './read-certificate.ts';

/** The files of a mounted Secret, all from the same version of the Secret. */
export type MountedTls = TlsMaterial & {
  /** The SHA-256 of the certificate file, in hex. */
  readonly certificateDigest: string;
  /** The SHA-256 of the CA file, in hex. */
  readonly caDigest: string;
};

type TlsReading =
  | { readonly kind: 'read'; readonly material: MountedTls }
  | { readonly kind: 'unreadable'; readonly why: string };

/** A chain and a key take a few KiB, and a CA bundle a few more. */
const FILE_BYTES_MAX = 256 * 1024;
/** The kubelet (1.34) replaces all files of a volume atomically by switching this symlink. */
const SWAPPED_LINK = '..data';

/** Reads the current files of the Secret that is mounted at `directory`. Never throws. */
export async function readTlsDirectory(directory: string, signal: AbortSignal): Promise<TlsReading> {
  try {
    const resolved = await realpath(join(directory, SWAPPED_LINK)).catch(() => directory);
    // Read sequentially, so that the error always names the same missing file.
    const certificate = await readBounded(join(resolved, TLS_FILES.certificate), signal);
    const key = await readBounded(join(resolved, TLS_FILES.key), signal);
    const ca = await readBounded(join(resolved, TLS_FILES.ca), signal);
    const why = whyUnusable(certificate, key, ca);
    return why === undefined
      ? { kind: 'read', material: materialOf(certificate, key, ca) }
      : { kind: 'unreadable', why: `${directory}: ${why}` };
  } catch (error) {
    return { kind: 'unreadable', why: error instanceof Error ? error.message : String(error) };
  }
}

function whyUnusable(certificate: string, key: string, ca: string): string | undefined {
  if (certificatesIn(certificate).length === 0) {
    return `${TLS_FILES.certificate} contains no certificate`;
  }
  if (!isKeyOf(certificate, key)) {
    return `${TLS_FILES.key} does not match ${TLS_FILES.certificate}`;
  }
  return certificatesIn(ca).length === 0 ? `${TLS_FILES.ca} contains no certificate` : undefined;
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
    throw new Error(`${path} has ${size} bytes, which exceeds the limit of ${FILE_BYTES_MAX}`);
  }
  return readFile(path, { encoding: 'utf8', signal });
}

type TlsWatchOptions = {
  readonly directory: string;
  readonly nowMs: () => number;
  /** Called when the files have changed. */
  readonly onChange: (material: MountedTls) => void;
  /** Called when the files cannot be used. The last valid files stay in use. */
  readonly onUnreadable: (why: string) => void;
};

/** The files are read at most this often. The kubelet takes up to two minutes to update them. */
const REFRESH_MS = 2_000;

/** Caches the files of a mounted Secret, and reads them again on demand once the cache is stale. */
export class TlsWatch {
  readonly #options: TlsWatchOptions;
  #last: { readonly reading: TlsReading; readonly atMs: number } | undefined;
  #material: MountedTls | undefined;

  constructor(options: TlsWatchOptions) {
    this.#options = options;
  }

  /** The files in use. Undefined until valid files have been read. */
  get material(): MountedTls | undefined {
    return this.#material;
  }

  /** Reads the files, unless they were read very recently, and returns the files in use. */
  async refresh(signal: AbortSignal): Promise<MountedTls | undefined> {
    const { directory: folder, nowMs } = this.#options;
    if (this.#last === undefined || nowMs() - this.#last.atMs >= REFRESH_MS) {
      this.#take(await readTlsDirectory(folder, signal), nowMs());
    }
    return this.#material;
  }

  #take(reading: TlsReading, atMs: number): void {
    const before = this.#last?.reading;
    this.#last = { reading, atMs };
    if (reading.kind === 'unreadable') {
      if (before?.kind !== 'unreadable' || before.why !== reading.why) {
        this.#options.onUnreadable(reading.why);
      }
      return;
    }
    const { material } = reading;
    const known = this.#material;
    // Keep the same object while the files are unchanged, because connections are pooled by its identity.
    if (known?.certificateDigest !== material.certificateDigest || known.caDigest !== material.caDigest) {
      this.#material = material;
      this.#options.onChange(material);
    }
  }
}
