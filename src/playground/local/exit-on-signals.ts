import { constants } from 'node:os';

/** Sent by Ctrl-C, by `kill`, and when the terminal is closed. */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Installs signal handlers. The first signal calls `stop` and then exits with 128 plus the signal number, as shells
 * expect. A second signal exits immediately, which kills any remaining child processes. Returns a function that removes
 * the handlers.
 */
export function exitOnSignals(stop: () => Promise<void>): () => void {
  let isStopping = false;
  const onSignal = (signal: NodeJS.Signals): void => {
    const code = 128 + constants.signals[signal];
    if (isStopping) {
      process.exit(code);
    }
    isStopping = true;
    void stop().finally(() => process.exit(code));
  };
  for (const signal of SIGNALS) {
    process.on(signal, onSignal);
  }
  return () => {
    for (const signal of SIGNALS) {
      process.removeListener(signal, onSignal);
    }
  };
}
