import type { MaintenanceApi, MemberApi } from '../../src/adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import type { EtcdId } from '../../src/model/member.ts';

/** An in-memory etcd cluster that satisfies the `MemberApi` and `MaintenanceApi` contract. */
export type FakeEtcd = {
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly peers: PeerHttp;
  readonly clientUrl: (ordinal: number) => string;
  readonly peerUrl: (ordinal: number) => string;
  readonly join: (ordinal: number) => Promise<void>;
  readonly freeze: (ordinal: number) => void;
  readonly thaw: (ordinal: number) => void;
  /** Terminates the process. The member stays in the member list. */
  readonly kill: (ordinal: number) => void;
  readonly lead: (ordinal: number) => void;
  /** Sets the outcome of the next changes: `ack` applies a change but loses the response, and `change` drops it. */
  readonly loseNext: (...losses: readonly ('ack' | 'change')[]) => void;
  /** Simulates that all peer connections are 5 s old, so that etcd accepts member additions again. */
  readonly allowAdditions: () => void;
  /** Makes every member report this alarm. */
  readonly raise: (alarm: string) => void;
  /** Every call so far, such as `remove a2`. */
  readonly calls: string[];
  /** Makes a member respond with another cluster ID, as a member of a foreign cluster would. */
  readonly disguise: (ordinal: number, clusterId: EtcdId) => void;
};
