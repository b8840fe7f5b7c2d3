/** The checks after the last step: no write is lost, all members have the same data, and they form one cluster. */
import { readFileSync } from 'node:fs';
import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import { peerUrlOf } from '../../model/member-names-and-urls.ts';
import { signalWithTimeout } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import { compareHashes } from './compare-hashes.ts';
import type { KeyValueApi } from './key-value-api.ts';
import { endpointsOf, membersOf } from './member-states.ts';
import { type RunStepsDeps, waitForHealthyCluster } from './run-demo-steps.ts';
import { readBack } from './verify-acknowledged-writes.ts';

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
  const read = await readBack(deps.api, endpoints, expected, signal);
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
    const gone = await readBack(deps.api, endpoints, undone, signal);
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
