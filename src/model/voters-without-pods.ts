import { quorumOf } from './member.ts';

/** The voters that have no Pod, if the remaining voters are not a quorum. */
export type MissingVoters = {
  readonly names: readonly string[];
  /** The smallest cluster size that gives each of them a Pod again. Their data is still on their volumes. */
  readonly size: number;
};

/** Returns the voters that a scale-down left without a Pod, or undefined if the voters with Pods are a quorum. */
export function missingVoters(
  voters: readonly { readonly name: string; readonly ordinal: number | undefined }[],
  pods: readonly number[],
): MissingVoters | undefined {
  const missing = voters.flatMap(({ name, ordinal }) =>
    ordinal === undefined || pods.includes(ordinal) ? [] : [{ name, ordinal }],
  );
  return missing.length === 0 || voters.length - missing.length >= quorumOf(voters.length)
    ? undefined
    : {
        names: missing.map(({ name }) => name),
        size: Math.max(...missing.map(({ ordinal }) => ordinal)) + 1,
      };
}

/** Returns a clause, such as `the quorum needs demo-1, which has no Pod; scaling to 2 brings it back`. */
export function missingText({ names, size }: MissingVoters): string {
  return names.length === 1
    ? `the quorum needs ${names[0]}, which has no Pod; scaling to ${size} brings it back`
    : `the quorum needs ${names.join(', ')}, which have no Pods; scaling to ${size} brings them back`;
}
