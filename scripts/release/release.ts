/** The inputs that all artifacts of a release share. */
export type Release = {
  readonly version: string;
  /** The committed sources, with this version set and the programs built. */
  readonly root: string;
  /** The output directory for the artifacts. */
  readonly folder: string;
  /** A directory for intermediate files. Each artifact uses its own file names. */
  readonly scratch: string;
  readonly commit: string;
  /** The commit time, in seconds since the Unix epoch. */
  readonly epochSeconds: number;
  /** The commit time in RFC 3339 format. */
  readonly created: string;
  /** The path of the Helm binary. */
  readonly helm: string;
  /** The URL at which `folder` will be served, if known. */
  readonly url: string | undefined;
};
