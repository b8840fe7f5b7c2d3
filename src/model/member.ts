/**
 * A member or cluster ID in lowercase hexadecimal without leading zeros, as in etcd's logs and the header
 * `X-Etcd-Cluster-ID`. IDs are unsigned 64-bit integers, so they do not fit in a `number`.
 */
export type EtcdId = string & { readonly brand: 'EtcdId' };

const HEXADECIMAL_ID = /^[0-9a-f]{1,16}$/i;
const DECIMAL_ID = /^[0-9]{1,20}$/;

/** Parses a hexadecimal ID. Returns undefined for invalid text and for zero, which etcd uses for "no member". */
export function etcdIdOfHex(text: string): EtcdId | undefined {
  return HEXADECIMAL_ID.test(text) ? idOf(BigInt(`0x${text}`)) : undefined;
}

/** Parses a decimal ID, which is how gRPC encodes a uint64 in JSON. */
export function etcdIdOfDecimal(text: string): EtcdId | undefined {
  return DECIMAL_ID.test(text) ? idOf(BigInt(text)) : undefined;
}

/** Converts an unsigned 64-bit integer, as found in the WAL's metadata record, to an ID. */
export function etcdIdOfInteger(value: bigint): EtcdId | undefined {
  return idOf(value);
}

/** Returns the decimal form that etcd's gRPC API expects. */
export function decimalOf(id: EtcdId): string {
  return BigInt(`0x${id}`).toString(10);
}

function idOf(value: bigint): EtcdId | undefined {
  return value > 0n && value < 2n ** 64n ? (value.toString(16) as EtcdId) : undefined;
}

/** One entry of etcd's member list. */
export type Member = {
  readonly id: EtcdId;
  /** Empty until the member has started for the first time and published itself. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
};

/** Returns whether a member has started, which is when it publishes its name. Before that, it is only registered. */
export function isStarted(member: Member): boolean {
  return member.name !== '';
}

export function votersOf<M extends Pick<Member, 'isLearner'>>(members: readonly M[]): readonly M[] {
  return members.filter((member) => !member.isLearner);
}

export function learnersOf<M extends Member>(members: readonly M[]): readonly M[] {
  return members.filter((member) => member.isLearner);
}

/** Returns the number of voters that form a raft quorum: a majority of `votersTotal`. */
export function quorumOf(votersTotal: number): number {
  return Math.floor(votersTotal / 2) + 1;
}

/** With fewer voters, the cluster cannot accept writes while one of them restarts. */
export const FAULT_TOLERANT_VOTERS_MIN = 3;
