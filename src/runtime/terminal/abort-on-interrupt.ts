/** Ctrl-C, a graceful kill, and a closed terminal. */
const INTERRUPTIONS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs `action` with a signal that aborts on the first interruption. A second interruption terminates the process. */
export async function abortOnInterrupt<T>(action: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const interruption = new AbortController();
  const interrupt = (): void => interruption.abort(new Error('interrupted'));
  for (const name of INTERRUPTIONS) {
    process.once(name, interrupt);
  }
  try {
    return await action(interruption.signal);
  } finally {
    for (const name of INTERRUPTIONS) {
      process.off(name, interrupt);
    }
  }
}
