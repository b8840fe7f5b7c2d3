import { type MountedTls, readTlsDirectory, type TlsReading } from './read-mounted-tls-secret.ts';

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
