/** The network between nodes. A cut from A to B prevents A from dialing B, but B can still dial A. */
export type Network = {
  /** One byte per directed pair of nodes. */
  readonly cuts: Uint8Array;
  /** Nodes whose etcd accepts only a few entries at a time. */
  readonly slow: Uint8Array;
  /** When each direction was last cut or restored, in ms. */
  readonly changedAtMs: Float64Array;
};

/** More than a run ever uses: nine ordinals, a second node for each after a move, and the clients. */
export const NODES_MAX = 32;
/** The node of the writing client. */
export const CLIENT_NODE = 31;

/** Creates a fully connected network. */
export function createNetwork(): Network {
  return {
    cuts: new Uint8Array(NODES_MAX * NODES_MAX),
    slow: new Uint8Array(NODES_MAX),
    changedAtMs: new Float64Array(NODES_MAX * NODES_MAX),
  };
}

/** Returns whether `from` can open a connection to `to`. */
export function canDial(network: Network, from: number, to: number): boolean {
  return from === to || network.cuts[from * NODES_MAX + to] === 0;
}

/**
 * Returns whether two etcd processes can exchange raft messages. Each side dials its own streams and pipelines, so one
 * open direction carries both (rafthttp `stream.go`, `pipeline.go`; etcd 3.5–3.7).
 */
export function canTalk(network: Network, a: number, b: number): boolean {
  return canDial(network, a, b) || canDial(network, b, a);
}

/** Cuts or restores the direction from `from` to `to`. */
export function setCut(network: Network, from: number, to: number, isCut: boolean, nowMs: number): void {
  const link = from * NODES_MAX + to;
  const cut = isCut && from !== to ? 1 : 0;
  if (network.cuts[link] !== cut) {
    network.cuts[link] = cut;
    network.changedAtMs[link] = nowMs;
  }
}

/** Returns when either direction between two nodes last changed, in ms. */
export function linkAgeStartMs(network: Network, a: number, b: number): number {
  return Math.max(network.changedAtMs[a * NODES_MAX + b] ?? 0, network.changedAtMs[b * NODES_MAX + a] ?? 0);
}

/** Removes all cuts and slowdowns. */
export function healNetwork(network: Network, nowMs: number): void {
  for (let link = 0; link < network.cuts.length; link++) {
    if (network.cuts[link] === 1) {
      network.cuts[link] = 0;
      network.changedAtMs[link] = nowMs;
    }
  }
  network.slow.fill(0);
}
