/** Manages the processes of a bare etcd cluster, which is etcd without quorate. */
import { randomInt } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { clientUrlOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { allocateAddressBlock, checkMemberPorts } from '../../src/playground/local/allocate-address-block.ts';
import { namesOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { poll } from '../harness/poll.ts';
import {
  type BareClusterConfig,
  type BareEtcd,
  type BareStart,
  startBareEtcd,
  wipeBareEtcd,
} from './bare-etcd.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { type EtcdAccess, openEtcdAccess } from './etcd-access.ts';

/** A starting etcd listens after tens of milliseconds, and a refused connection is cheap. */
const POLL_MS = 5;

const SEED_END = 2 ** 32;

/** Returns an empty cluster with its own block of loopback addresses. */
export async function newBareCluster(config: LocalBenchConfig): Promise<BareCluster> {
  const clusterFolder = mkdtempSync(join(config.folder, 'bare-'));
  const { block } = await allocateAddressBlock(randomInt(SEED_END), checkMemberPorts);
  return new BareCluster({ ...config, clusterFolder, names: namesOf('bare', 'bench', block) });
}

export class BareCluster {
  readonly ground: BareClusterConfig;
  readonly access: EtcdAccess = openEtcdAccess();
  readonly #running = new Map<number, BareEtcd>();
  /** The ordinals of the members that a Service would route clients to. */
  #serving: readonly number[] = [];
  readonly #killAll = (): void => {
    for (const etcd of this.#running.values()) {
      etcd.kill();
    }
  };

  constructor(config: BareClusterConfig) {
    this.ground = config;
    // Kills the etcd processes whenever this process exits, unless it receives SIGKILL.
    process.once('exit', this.#killAll);
  }

  get names(): BareClusterConfig['names'] {
    return this.ground.names;
  }

  /** The ordinals of the running members, in ascending order. */
  get ordinals(): readonly number[] {
    return [...this.#running.keys()].sort((a, b) => a - b);
  }

  get endpoints(): readonly string[] {
    return this.#serving.map((ordinal) => clientUrlOf(this.names, ordinal));
  }

  /** Routes clients to these members from now on. */
  serve(ordinals: readonly number[]): void {
    this.#serving = [...ordinals].sort((a, b) => a - b);
  }

  start(start: BareStart): void {
    this.#running.set(start.ordinal, startBareEtcd(this.ground, start));
  }

  /** Starts etcd and waits until it answers GET /version on its peer port, which members that start later need. */
  async startAndWaitForPeerPort(start: BareStart, signal: AbortSignal): Promise<void> {
    this.start(start);
    await this.#waitForResponse(peerUrlOf(this.names, start.ordinal), signal);
  }

  /** Waits until the member's client port is open. etcd opens the port after it has contact with a leader. */
  async waitForClientPort(ordinal: number, signal: AbortSignal): Promise<void> {
    await this.#waitForResponse(clientUrlOf(this.names, ordinal), signal);
  }

  async end(ordinal: number, how: NodeJS.Signals): Promise<void> {
    const etcd = this.#running.get(ordinal);
    this.#running.delete(ordinal);
    await etcd?.end(how);
  }

  /** Kills the member and deletes its data directory. */
  async killAndWipe(ordinal: number): Promise<void> {
    await this.end(ordinal, 'SIGKILL');
    await wipeBareEtcd(this.ground, ordinal);
  }

  /** Kills all members. Calling this method twice is safe. */
  async close(): Promise<void> {
    await Promise.all(this.ordinals.map((ordinal) => this.killAndWipe(ordinal)));
    process.removeListener('exit', this.#killAll);
    await this.access.close();
  }

  /** Waits for a response to GET /version, which etcd serves on both the peer port and the client port. */
  async #waitForResponse(url: string, signal: AbortSignal): Promise<void> {
    await poll(
      POLL_MS,
      signal,
      async () => (await this.access.peers.contact(url, signal)).kind === 'answers',
    );
  }
}
