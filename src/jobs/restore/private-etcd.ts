import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';

/**
 * An etcd of the version that the data is for, which nobody but us talks to. Its data is of two voters, one of which does
 * not exist: it applies what its log holds and can do nothing else, such as to let a lease expire.
 */
export type PrivateEtcd = {
  /** Starts it on `dataDirectory`. It needs no client port: only its metrics are read. */
  run(dataDirectory: string, signal: AbortSignal): Promise<RunningPrivateEtcd>;
};

type RunningPrivateEtcd = {
  /** Rejects should the process end before it is stopped; never resolves. */
  readonly failed: Promise<never>;
  /** Base URL of `--listen-metrics-urls`, which has to be plain HTTP. */
  readonly metricsUrl: string;
  /** Resolves once the process is gone. */
  stop(): Promise<void>;
};

/** Runs `use` while it runs; rejects as soon as the process ends of itself. */
export async function withPrivateEtcd<T>(
  etcd: PrivateEtcd,
  dataDirectory: string,
  use: (http: HttpClient, metricsUrl: string, signal: AbortSignal) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const running = await etcd.run(dataDirectory, signal);
  const http = createHttpClient();
  const scope = new AbortController();
  try {
    const given = AbortSignal.any([signal, scope.signal]);
    return await Promise.race([use(http, running.metricsUrl, given), running.failed]);
  } finally {
    scope.abort();
    await running.stop();
    await http.close();
  }
}
