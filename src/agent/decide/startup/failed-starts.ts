/**
 * Starts that fail on own data. Only what etcd is known to say of damaged data counts against the data: whatever else
 * ends etcd, such as too little memory or a wrong option, would end it on the next copy as well.
 */
import type { Decision } from '../../../model/decision.ts';
import type { MemberView } from '../../../model/member-view.ts';
import type { Wal } from '../../../model/volume.ts';
import { wait } from '../because.ts';
import { lastSentence, saysDamaged, saysTooOld } from '../data/last-words.ts';
import { FAILED_STARTS_MAX, FREE_BYTES_MIN, PATIENCE_MS } from '../patience.ts';

/** What becomes of own data after starts that failed; undefined where etcd is started, be it again. */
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
      `etcd failed to start and the volume has only ${freeBytes} bytes free; nothing on it is touched. Free or enlarge it.`,
    );
  }
  const isLasting = etcd.failedStarts >= FAILED_STARTS_MAX;
  const words = endOf(view)?.words ?? '';
  if (saysDamaged(words)) {
    return isLasting && voters.kind === 'linearizable' ? setAside(wal, etcd.failedStarts, words) : undefined;
  }
  // A human may have mended it, so it is tried again now and then.
  const isDue = view.nowMs - etcd.sinceMs >= PATIENCE_MS.failedStart;
  return isDue || !(isLasting || saysTooOld(words)) ? undefined : waitForRemedy(view, etcd.failedStarts);
}

/** etcd refuses to run below the version of its cluster, and a first start would end like any other. */
export function decideOldEtcd({ self, voters }: MemberView): Decision | undefined {
  const minors =
    voters.kind === 'linearizable'
      ? voters.members.flatMap(({ contact }) =>
          contact.kind === 'answers' ? (contact.clusterMinor ?? []) : [],
        )
      : [];
  const clusterMinor = Math.max(0, ...minors);
  return clusterMinor > self.etcdVersion.minor
    ? tooOld(self.etcdVersion.minor, `the cluster runs 3.${clusterMinor}`)
    : undefined;
}

function tooOld(minor: number, why: string): Decision {
  return wait(
    'gated',
    'EtcdTooOld',
    `This etcd is 3.${minor}, and ${why}; its data is sound and stays as it is. Set the version of this member back to that of the others.`,
  );
}

function waitForRemedy(view: MemberView, failedStarts: number): Decision {
  const end = endOf(view);
  const words = lastSentence(end?.words ?? '');
  if (saysTooOld(end?.words ?? '')) {
    return tooOld(view.self.etcdVersion.minor, `a newer one wrote the data (${words})`);
  }
  if (end?.reason === 'OOMKilled' || /cannot allocate memory|out of memory/.test(words)) {
    return wait(
      'gated',
      'OutOfMemory',
      `etcd was killed for memory as it started, ${failedStarts} times in a row; its data stays as it is. Raise the memory limit of its container. It is tried again every minute.`,
    );
  }
  const how =
    end === undefined ? 'why is not known' : `exit status ${end.exitCode}${words === '' ? '' : `: ${words}`}`;
  return wait(
    'gated',
    'EtcdFails',
    `etcd ended ${failedStarts} times in a row as it started (${how}), which does not say that its data is damaged; it stays as it is. Read etcd's log. It is tried again every minute.`,
  );
}

function setAside(
  { place }: Extract<Wal, { kind: 'present' }>,
  failedStarts: number,
  words: string,
): Decision {
  return {
    kind: 'set-data-aside',
    stage: 'gated',
    reason: 'DataUnusable',
    message: `etcd failed ${failedStarts} times in a row and says that this data is damaged (${lastSentence(words)}), while a quorum serves without it; it is set aside and the member joins anew.`,
    ...(place === undefined ? {} : { place }),
  };
}

function endOf({ intent }: MemberView) {
  return intent.known ? intent.value.ownPod?.etcdEnd : undefined;
}

/** A file system that does not say how much it has left is not taken for full. */
function freeBytesOf(view: MemberView): number {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  return space?.freeBytes ?? Number.POSITIVE_INFINITY;
}
