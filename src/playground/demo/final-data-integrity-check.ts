/** The checks after the last step: no write is lost, all members have the same data, and they form one cluster. */

import { readFileSync } from 'node:fs';
import { compareMemberHashes } from '../../adapters/etcd/compare-member-hashes.ts';
import type { HashKv, MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import { peerUrlOf } from '../../model/member-names-and-urls.ts';
import { pause, signalWithTimeout } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { KeyValueApi } from './etcd3-key-value-api.ts';
import { endpointsOf, membersOf } from './member-states.ts';
import { type RunStepsDeps, waitForHealthyCluster } from './run-demo-steps.ts';
import { verifyAcknowledgedWrites } from './verify-acknowledged-writes.ts';

export type FinalCheck = {
  readonly givenUp: number;
  readonly lost: number | null;
  readonly hashkvEqual: boolean;
  readonly agentRssBytes: readonly number[];
  readonly problems: readonly string[];
};

type FinalDeps = Pick<RunStepsDeps, 'cluster' | 'watch' | 'members' | 'writer' | 'ledger'> & {
  readonly api: KeyValueApi;
  readonly maintenance: MaintenanceApi;
  /** Whether a step failed. If so, the check does not wait for the cluster again. */
  readonly hasFailed: boolean;
};

/** The same timeout as for a step. */
const HEALTHY_TIMEOUT_MS = 60_000;

/**
 * Stops the writer and verifies the data. A hibernated cluster is first resumed with `size` members, because the data
 * can only be read from running members.
 */
export async function runFinalCheck(deps: FinalDeps, size: number, signal: AbortSignal): Promise<FinalCheck> {
  const { cluster, watch, writer, ledger } = deps;
  const problems: string[] = [];
  if (cluster.replicas() === 0) {
    cluster.scale(size);
    writer.resume();
  }

  if (!deps.hasFailed) {
    try {
      await waitForHealthyCluster(deps, signalWithTimeout(signal, HEALTHY_TIMEOUT_MS));
    } catch (error) {
      signal.throwIfAborted();
      problems.push(`the cluster is not fully healthy after the last demo step: ${errorText(error)}`);
    }
  }

  writer.pause();
  await writer.idle();

  const endpoints = endpointsOf(watch.states);
  const expected = ledger.expected();
  const undone = ledger.acknowledged.filter((number) => !expected.has(number));
  const read = await verifyAcknowledgedWrites(deps.api, endpoints, expected, signal);
  signal.throwIfAborted();
  const agentRssBytes = membersOf(watch.states).flatMap(({ agentPid }) =>
    agentPid === null ? [] : [residentBytesOf(agentPid) ?? []].flat(),
  );

  if (read.kind === 'unreadable') {
    problems.push(`failed to read back the acknowledged writes: ${read.why}`);
    return { givenUp: undone.total, lost: null, hashkvEqual: false, agentRssBytes, problems };
  }
  if (read.lost > 0) {
    problems.push(`${read.lost} of ${expected.total} acknowledged writes were lost`);
  }
  if (undone.total > 0) {
    const gone = await verifyAcknowledgedWrites(deps.api, endpoints, undone, signal);
    const left = gone.kind === 'read' ? undone.total - gone.lost : 'an unknown number';
    if (left !== 0) {
      problems.push(
        `${left} of the ${undone.total} writes that were deleted or discarded by a restore can still be read, but should be gone`,
      );
    }
  }

  const hashes = await compareHashes(deps.maintenance, endpoints, read.revision, signal);
  if (hashes.kind !== 'equal') {
    problems.push(
      `${hashes.kind === 'unequal' ? 'the data differs between members' : 'failed to compare the data of the members'}: ${hashes.why}`,
    );
  }

  return {
    givenUp: undone.total,
    lost: read.lost,
    hashkvEqual: hashes.kind === 'equal',
    agentRssBytes,
    problems,
  };
}

/** Returns the cluster IDs that the agents currently report, and those in the response headers of the peer ports. */
export async function collectClusterIds(
  { cluster, watch }: Pick<RunStepsDeps, 'cluster' | 'watch'>,
  peers: PeerHttp,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { names } = cluster.template;
  const members = membersOf(watch.states);
  const lists = await Promise.all(
    members.map(({ ordinal }) => peers.localMembers(peerUrlOf(names, ordinal), signal)),
  );
  const fromPeers = lists.flatMap((answer) => (answer.kind === 'answered' ? [answer.value.clusterId] : []));
  const fromAgents = members.flatMap(({ status }) => status?.etcd.clusterId ?? []);
  return [...fromPeers, ...fromAgents];
}

/** Returns the resident memory of a process in bytes (VmRSS in proc(5)), or undefined if the process has exited. */
function residentBytesOf(pid: number): number | undefined {
  try {
    const kilobytes = /^VmRSS:\s+([0-9]+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return kilobytes === undefined ? undefined : Number(kilobytes) * 1024;
  } catch {
    return undefined;
  }
}

/** Whether all members have the same keys. If that is not confirmed, `why` has the details. */
type HashComparison =
  | { readonly kind: 'equal'; readonly hash: number }
  | { readonly kind: 'unequal'; readonly why: string }
  | { readonly kind: 'unknown'; readonly why: string };

/** A newly promoted voter needs some time to apply the entries that the other members have. */
const BEHIND_MS_MAX = 10_000;
const RETRY_PAUSE_MS = 100;

/** Compares the hash of all keys up to `revision` across the members in `clientUrls`. */
export async function compareHashes(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  revision: bigint,
  signal: AbortSignal,
): Promise<HashComparison> {
  const limited = signalWithTimeout(signal, BEHIND_MS_MAX);
  const hashes = await Promise.all(clientUrls.map((url) => hashOf(maintenance, url, revision, limited)));
  const read = hashes.filter((each) => 'hash' in each);
  const unread = hashes.find((each) => 'unread' in each);
  if (unread !== undefined) {
    return { kind: 'unknown', why: unread.unread };
  }
  switch (compareMemberHashes(read)) {
    case 'equal':
      return { kind: 'equal', hash: read[0]?.hash ?? 0 };
    case 'unequal':
      return { kind: 'unequal', why: read.map((each) => each.text).join(', ') };
    case 'unknown':
      return {
        kind: 'unknown',
        why: 'the members have compacted at different revisions, so their hashes cannot be compared',
      };
  }
}

type MemberHash =
  | (Pick<HashKv, 'hash' | 'compactRevision'> & { readonly text: string })
  | { readonly unread: string };

async function hashOf(
  maintenance: MaintenanceApi,
  clientUrl: string,
  revision: bigint,
  signal: AbortSignal,
): Promise<MemberHash> {
  for (;;) {
    const answer = await maintenance.hashKv(clientUrl, revision, signal);
    if (answer.kind === 'answered') {
      const { hash, compactRevision } = answer.value;
      return { hash, compactRevision, text: `${clientUrl} has hash ${hash} at revision ${revision}` };
    }
    if (signal.aborted) {
      return { unread: `failed to get the hash from ${clientUrl}: ${answer.why}` };
    }
    await pause(RETRY_PAUSE_MS, signal);
  }
}
