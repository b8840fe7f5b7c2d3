/** The programs that can build an image from a Dockerfile. */
export type Builder = {
  readonly program: string;
  /** The arguments of a command that exits with 0 if the builder works. A client without its daemon does not. */
  readonly probe: readonly string[];
  /** Returns the build arguments. `epoch` is the file timestamp, in seconds since the Unix epoch. */
  readonly build: (name: string, epoch: string) => readonly string[];
};

const withArgument = (name: string, epoch: string): readonly string[] => [
  'build',
  `--build-arg=SOURCE_DATE_EPOCH=${epoch}`,
  `--tag=${name}`,
  '.',
];

/** Daemonless builders also take the timestamp as an option, and apply it to the entire image. */
const withTimestamp = (name: string, epoch: string): readonly string[] => {
  const [build = '', ...rest] = withArgument(name, epoch);
  return [build, `--timestamp=${epoch}`, ...rest];
};

const BUILDERS: readonly Builder[] = [
  { program: 'docker', probe: ['info'], build: withArgument },
  { program: 'podman', probe: ['info'], build: withTimestamp },
  { program: 'buildah', probe: ['info'], build: withTimestamp },
  { program: 'nerdctl', probe: ['info'], build: withArgument },
];

/** Returns the first working builder, or a message that says what to do. `works` returns whether a command succeeds. */
export function chooseBuilder(
  works: (program: string, args: readonly string[]) => boolean,
): Builder | { readonly missing: string } {
  const found = BUILDERS.find(({ program, probe }) => works(program, probe));
  const names = BUILDERS.map(({ program }) => program).join(', ');
  return (
    found ?? {
      missing: `No working image builder was found (tried ${names}). Start or install one, or write the image's files to a directory: make image-rootfs DIR=DIRECTORY`,
    }
  );
}
