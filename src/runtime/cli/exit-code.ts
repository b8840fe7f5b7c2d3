/** The exit codes of all commands, documented in docs/reference/errors.md. */
export const EXIT = {
  /** The command succeeded, and all of its checks passed. */
  ok: 0,
  /** The command or one of its checks failed. */
  failure: 1,
  /** The command line or the configuration is invalid; nothing was done. */
  usage: 2,
} as const;
