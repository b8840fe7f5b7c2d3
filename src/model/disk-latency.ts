/** The recent average WAL sync latency, in ms, for the faster and the slower half of the measured period. */
export type DiskLatency = { readonly quickerMs: number; readonly slowerMs: number };
