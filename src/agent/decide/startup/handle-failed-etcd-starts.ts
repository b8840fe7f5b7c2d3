/**
 * Handles starts that fail on the member's own data. The data counts as damaged only if etcd prints a known corruption
 * message. Any other cause, such as too little memory or an invalid option, would also affect a fresh copy.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import { wait } from '../build-decisions.ts';
import { FAILED_STARTS_MAX, FREE_BYTES_MIN, TIMEOUTS_MS } from '../timeouts.ts';

/** Returns the decision after failed starts, or undefined if etcd should be started again. */
export function decideFailedStarts(
  view: MemberView,
  wal: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  const { etcd, voters } = view;
  if (etcd.kind !== 'at-gate' || etcd.failedStarts === 0) {
    return undefined;
  }
  const freeBytes = freeBytesOf(view);
  if (freeBytes < FREE_BYTES_MIN) {
    return wait(
      'gated',
      'VolumeFull',
      `etcd failed to start, and the volume has only ${freeBytes} bytes free. The data is not changed. Free up space on the volume, or increase its size.`,
    );
  }
  const isPersistent = etcd.failedStarts >= FAILED_STARTS_MAX;
  const output = lastTerminationOf(view)?.words ?? '';
  if (indicatesDamagedData(output)) {
    return isPersistent && voters.kind === 'linearizable'
      ? quarantineDamagedData(wal, etcd.failedStarts, output)
      : undefined;
  }
  // The cause may have been fixed manually, so the start is retried periodically.
  const isDue = view.nowMs - etcd.sinceMs >= TIMEOUTS_MS.failedStart;
  return isDue || !(isPersistent || indicatesEtcdTooOld(output))
    ? undefined
    : waitForRemedy(view, etcd.failedStarts);
}

/** Returns a wait if this etcd is older than the cluster version. etcd would exit, even at a first start. */
export function decideOldEtcd({ self, voters }: MemberView): Decision | undefined {
  const minors =
    voters.kind === 'linearizable'
      ? voters.members.flatMap(({ contact }) =>
          contact.kind === 'answers' ? (contact.clusterMinor ?? []) : [],
        )
      : [];
  const clusterMinor = Math.max(0, ...minors);
  return clusterMinor > self.etcdVersion.minor
    ? waitWithOldEtcd(self.etcdVersion.minor, `the cluster runs 3.${clusterMinor}`)
    : undefined;
}

function waitWithOldEtcd(minor: number, why: string): Decision {
  return wait(
    'gated',
    'EtcdTooOld',
    `This member's etcd 3.${minor} is too old: ${why}. The data is intact and is not changed. Set this member's version back to the version of the other members.`,
  );
}

function waitForRemedy(view: MemberView, failedStarts: number): Decision {
  const end = lastTerminationOf(view);
  const output = extractFatalError(end?.words ?? '');
  if (indicatesEtcdTooOld(end?.words ?? '')) {
    return waitWithOldEtcd(view.self.etcdVersion.minor, `a newer version wrote the data (${output})`);
  }
  if (end?.reason === 'OOMKilled' || /cannot allocate memory|out of memory/.test(output)) {
    return wait(
      'gated',
      'OutOfMemory',
      `etcd ran out of memory during startup ${failedStarts} times in a row. The data is not changed. Increase the memory limit of the etcd container. The agent retries every minute.`,
    );
  }
  const how =
    end === undefined ? 'cause unknown' : `exit status ${end.exitCode}${output === '' ? '' : `: ${output}`}`;
  return wait(
    'gated',
    'EtcdFails',
    `etcd exited during startup ${failedStarts} times in a row (${how}). There is no sign of damaged data, so the data is not changed. Check the etcd log. The agent retries every minute.`,
  );
}

function quarantineDamagedData(
  { place }: Extract<Wal, { kind: 'present' }>,
  failedStarts: number,
  output: string,
): Decision {
  return {
    kind: 'set-data-aside',
    stage: 'gated',
    reason: 'DataUnusable',
    message: `etcd failed to start ${failedStarts} times in a row because its data is damaged (${extractFatalError(output)}). The other members have a quorum, so the data is quarantined and the member rejoins as a new member.`,
    ...(place === undefined ? {} : { place }),
  };
}

function lastTerminationOf({ intent }: MemberView) {
  return intent.known ? intent.value.ownPod?.etcdEnd : undefined;
}

/** Returns the free space on the volume, or infinity if the file system does not report it. */
function freeBytesOf(view: MemberView): number {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  return space?.freeBytes ?? Number.POSITIVE_INFINITY;
}

// Classifies etcd's termination message. Each pattern was observed on etcd 3.5, 3.6 and 3.7, or is taken from their
// source code.

/** Messages that etcd prints only if its data is damaged. */
const DAMAGED_DATA_PATTERNS: readonly RegExp[] = [
  // A damaged WAL record or snapshot.
  /crc mismatch/,
  /wal: (slice bounds out of range|max entry size limit exceeded|snapshot (not found|mismatch))/,
  // A damaged bbolt database. The stack trace can push the panic message, and even the frame of the page check, out of
  // the termination message, but it still shows where the database was opened. After a failed read, which is a disk
  // fault, the frame has more text after the offset.
  /invalid database/,
  /self identifies as|bbolt@v[\d.]+\/(internal\/common\/)?page\.go:\d+ \+0x[\da-f]+$/m,
  /\(\*DB\)\.loadFreelist\(.*\n\s.*\/db\.go:\d+ \+0x[\da-f]+$/m,
  /failed to get all reachable pages/,
  // The leader expects entries that this WAL does not have.
  /tocommit\(\d+\) is out of range|\(\*raftLog\)\.commitTo/,
  // The initial corruption check: the voters have different data at this revision.
  /data inconsistency with peers/,
];

/** A newer etcd wrote this data or leads this cluster. The wording differs between 3.5 and 3.6/3.7. */
const NEWER_DATA_PATTERN =
  /version \\?"3\.\d+\.\d+\\?" is not supported|lower than determined cluster version/;

const LINE_CHARS_MAX = 300;

export function indicatesDamagedData(output: string): boolean {
  return DAMAGED_DATA_PATTERNS.some((pattern) => pattern.test(output));
}

export function indicatesEtcdTooOld(output: string): boolean {
  return NEWER_DATA_PATTERN.test(output);
}

/** Returns etcd's final error in a termination message, or an empty string if the message is empty. */
function extractFatalError(output: string): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const fatal = lines.findLast((line) => /"level":"(fatal|panic)"/.test(line));
  const panic = lines.find((line) => /^(panic|fatal error): /.test(line));
  const parts = [/"msg":"((?:[^"\\]|\\.)*)"/, /"error":"((?:[^"\\]|\\.)*)"/].flatMap(
    (field) => field.exec(fatal ?? '')?.[1] ?? [],
  );
  const sentence = parts.length > 0 ? parts.join(': ') : (panic ?? lines.at(-1) ?? '');
  return sentence.replaceAll('\\"', '"').slice(0, LINE_CHARS_MAX);
}
