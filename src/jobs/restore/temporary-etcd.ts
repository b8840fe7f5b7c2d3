import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';
import type { EtcdProcess } from './etcd-process.ts';

/**
 * An isolated etcd in the target version of the data, which only this process connects to. Its data lists two voters,
 * one of which does not exist. Without a quorum, etcd applies the entries in its WAL and cannot do anything else, such
 * as expire a lease.
 */
export type PrivateEtcd = {
  /** Starts etcd on `dataDirectory`. No client port is needed. */
  run(dataDirectory: string, signal: AbortSignal): Promise<RunningPrivateEtcd>;
};

/** The base URLs of the metrics and the peer listener, which use plain HTTP on a loopback address. */
type PrivateEtcdUrls = { readonly metricsUrl: string; readonly peerUrl: string };

type RunningPrivateEtcd = PrivateEtcdUrls & EtcdProcess;

/** Starts etcd, runs `use`, and stops etcd. Rejects as soon as etcd exits unexpectedly. */
export async function withPrivateEtcd<T>(
  etcd: PrivateEtcd,
  dataDirectory: string,
  use: (http: HttpClient, urls: PrivateEtcdUrls, signal: AbortSignal) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const running = await etcd.run(dataDirectory, signal);
  const http = createHttpClient();
  const scope = new AbortController();
  try {
    const combined = AbortSignal.any([signal, scope.signal]);
    return await Promise.race([use(http, running, combined), running.failed]);
  } finally {
    scope.abort();
    await running.stop();
    await http.close();
  }
}
