import { type MountedTls, readTlsFolder, type TlsReading } from './tls-folder.ts';

type TlsWatchOptions = {
  readonly folder: string;
  readonly nowMs: () => number;
  /** Called when the files have changed. */
  readonly onChange: (material: MountedTls) => void;
  /** Called when the files cannot be used; the last ones stay in use. */
  readonly onUnreadable: (why: string) => void;
};

/** The files are read at most this often. A kubelet takes up to two minutes to update them. */
const LOOK_MS = 2_000;

/** A mounted Secret. Its files are read again when they are asked for and the last reading is old. */
export class TlsWatch {
  readonly #options: TlsWatchOptions;
  #last: { readonly reading: TlsReading; readonly atMs: number } | undefined;
  #material: MountedTls | undefined;

  constructor(options: TlsWatchOptions) {
    this.#options = options;
  }

  /** The files in use; undefined until some could be used. */
  get material(): MountedTls | undefined {
    return this.#material;
  }

  /** Reads the files, unless that was done a moment ago, and returns the ones in use. */
  async look(signal: AbortSignal): Promise<MountedTls | undefined> {
    const { folder, nowMs } = this.#options;
    if (this.#last === undefined || nowMs() - this.#last.atMs >= LOOK_MS) {
      this.#take(await readTlsFolder(folder, signal), nowMs());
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
    // The same object as long as the files are the same, since connections are kept by it.
    if (known?.certificateDigest !== material.certificateDigest || known.caDigest !== material.caDigest) {
      this.#material = material;
      this.#options.onChange(material);
    }
  }
}
