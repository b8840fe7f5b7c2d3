/** What `doctor` finds: one line for each thing that can be wrong, in the order in which they matter. */
import { storageClassOf } from '../../api/validation/storage-rules.ts';
import { quorumOf } from '../../model/member.ts';
import { suggestCommand } from '../../resources/diagnosis/diagnosis-table.ts';
import { type Programs, patchCommand } from '../../resources/diagnosis/patch-command.ts';
import { memoryLimitOf, moreMemory, quotaBytesOf } from '../../resources/diagnosis/spec-patches.ts';
import type { Examination } from '../inspect/examination.ts';
import { bytesText } from '../output/status-table.ts';
import { findTroubles, trueCondition } from './find-troubles.ts';
import { isSetupInProgress } from './normal-steps.ts';
import type { Trouble } from './trouble.ts';

export type Finding = {
  readonly about: string;
  readonly verdict: 'good' | 'warning' | 'bad' | 'unknown';
  /** A sentence or a clause. */
  readonly message: string;
  /** What mends it; null where nothing is to be mended. */
  readonly remedy: string | null;
};

type Verdict = Omit<Finding, 'about'>;
type Check = (seen: Examination, programs: Programs) => Verdict;

/** What etcd said before that may be over. */
const LATELY_MS = 10 * 60_000;
/** Once all are ready they know one another within this. */
const SETTLED_MS = 10_000;
/** A single one is a moment's weakness. */
const COMPLAINTS_MIN = 3;

const CHECKS: Readonly<Record<string, Check>> = {
  operator: (seen, programs) => ofTroubles(seen, programs, ['OperatorSilent'], 'its status is up to date'),
  quorum,
  members: (seen, programs) => ofTroubles(seen, programs, undefined, 'none is stuck or asks for a human'),
  DNS: complaining(
    /no such host|server misbehaving|lookup .* on /,
    'every member finds the others',
    'get endpointslices',
  ),
  ports: complaining(
    /connection refused|i\/o timeout|no route to host/,
    'every member reaches the others',
    'get networkpolicy',
  ),
  TLS: ofCondition('TLSReady', /certificate|tls:/),
  users: ofCondition('AuthReady', /authentication failed|invalid auth token/),
  disks: complaining(
    /slow fdatasync|slow disk|apply request took too long/,
    'etcd calls none slow',
    'get pvc',
  ),
  space,
  memory,
  versions,
  clock: complaining(/clock drift|clock difference/, 'the members agree on the time', 'get pods -o wide'),
  StorageClass: storageClass,
  policies,
  backups,
};

export function diagnose(seen: Examination, programs: Programs): readonly Finding[] {
  return Object.entries(CHECKS).map(([about, check]) => ({ about, ...check(seen, programs) }));
}

function good(message: string): Verdict {
  return { verdict: 'good', message, remedy: null };
}

const OF_BACKUPS = [
  'BackupLate',
  'BackupRetried',
  'BackupFailed',
  'PredecessorBackups',
  'ArchiveInterrupted',
  'RestoreWaits',
];

/** Told by other checks. */
const TOLD_ELSEWHERE: ReadonlySet<string> = new Set([
  'OperatorSilent',
  ...OF_BACKUPS,
  'KnownBugs',
  'QuorumLost',
  'NoQuorum',
  'Hibernating',
]);

function ofTroubles(
  seen: Examination,
  programs: Programs,
  reasons: readonly string[] | undefined,
  otherwise: string,
): Verdict {
  const isMeant = ({ reason }: Trouble): boolean =>
    reasons === undefined ? !TOLD_ELSEWHERE.has(reason) : reasons.includes(reason);
  const trouble = findTroubles(seen).find(isMeant);
  return trouble === undefined
    ? good(otherwise)
    : { verdict: 'bad', message: messageOf(trouble), remedy: suggestCommand(trouble, { ...seen, programs }) };
}

function messageOf({ member, message }: Trouble): string {
  return member === undefined || message.includes(member) ? message : `${member}: ${message}`;
}

function quorum({ cluster, pods = [] }: Examination, { program }: Programs): Verdict {
  const voters = (cluster.status?.members ?? []).filter(({ role }) => role === 'Leader' || role === 'Voter');
  const serving = voters.filter(({ name }) => pods.some((pod) => pod.name === name && pod.ready)).length;
  const needed = quorumOf(voters.length);
  const why = `${program} why ${cluster.metadata.name}`;
  const counted = `${serving} of ${voters.length} voters serve, and ${needed} are a quorum`;
  if (voters.length === 0) {
    return cluster.spec.size === 0
      ? good('none is wanted: the cluster hibernates')
      : { verdict: 'unknown', message: 'nobody has told who votes', remedy: why };
  }
  if (serving < needed && cluster.status?.phase === 'Creating') {
    return { verdict: 'unknown', message: `${counted}; the cluster is still being created`, remedy: why };
  }
  if (serving < needed) {
    return { verdict: 'bad', message: `${counted}: nothing can be written`, remedy: why };
  }
  // Pods of a lost node count as ready until Kubernetes notices.
  if (trueCondition(cluster, 'QuorumLost') !== undefined) {
    return {
      verdict: 'bad',
      message: 'it is lost, though Pods still count as ready: nothing can be written',
      remedy: why,
    };
  }
  return serving === needed && voters.length > 1
    ? { verdict: 'warning', message: `${counted}: one more failure stops all writes`, remedy: why }
    : good(counted);
}

/** By what etcd has logged in the last minutes. */
function complaining(says: RegExp, otherwise: string, look: string): Check {
  return ({ complaints, atMs, pods = [] }, { kubectl }) => {
    // While members start and stop, they miss one another.
    const changedMs = Math.max(0, ...pods.map(({ readySinceMs = 0 }) => readySinceMs)) + SETTLED_MS;
    const lately = complaints.filter(
      (each) =>
        each.atMs > Math.max(atMs - LATELY_MS, changedMs) &&
        (says.test(each.message) || says.test(each.error)),
    );
    const last = lately.at(-1);
    return last === undefined || lately.length < COMPLAINTS_MIN
      ? good(otherwise)
      : {
          verdict: 'warning',
          message: `${last.member} said ${lately.length} times lately: ${[last.message, last.error].filter(Boolean).join(': ')}`,
          remedy: `${kubectl} ${look}`,
        };
  };
}

function ofCondition(wanted: 'TLSReady' | 'AuthReady', says: RegExp): Check {
  return (seen, programs) => {
    const found = seen.cluster.status?.conditions?.find(({ type }) => type === wanted);
    if (found === undefined) {
      return {
        verdict: 'unknown',
        message: 'nobody has said',
        remedy: `${programs.program} why ${seen.cluster.metadata.name}`,
      };
    }
    const isUnwanted = found.reason === 'PlainText' || found.reason === 'AuthDisabled';
    const { reason, message } = found;
    if (isSetupInProgress(reason)) {
      const remedy = `${programs.program} status ${seen.cluster.metadata.name} --watch`;
      return { verdict: 'unknown', message, remedy };
    }
    return found.status === 'True' || isUnwanted
      ? complaining(says, message, 'get secrets')(seen, programs)
      : { verdict: 'bad', message, remedy: suggestCommand({ reason, message }, { ...seen, programs }) };
  };
}

/** From this share of its quota on a database is told of, as agents do; and of the memory that etcd may take. */
const FULL_SHARE = 0.8;

function space(seen: Examination, programs: Programs): Verdict {
  const quota = quotaBytesOf(seen.cluster.spec);
  const largest = largestDatabaseOf(seen);
  const message = `the largest database has ${bytesText(largest)} of ${bytesText(quota)}`;
  return largest < FULL_SHARE * quota
    ? good(message)
    : {
        verdict: 'warning',
        message,
        remedy: suggestCommand({ reason: 'SpaceLow', message }, { ...seen, programs }),
      };
}

/** By the database as it is: the default limit is below the default quota, and most databases stay far below both. */
function memory(seen: Examination, { kubectl }: Programs): Verdict {
  const { spec, metadata } = seen.cluster;
  const limit = memoryLimitOf(spec);
  if (limit === undefined) {
    return good('the spec sets no limit for etcd');
  }
  const largest = largestDatabaseOf(seen);
  const message = `etcd may take ${bytesText(limit)}, and the largest database has ${bytesText(largest)}`;
  return largest < FULL_SHARE * limit
    ? good(message)
    : {
        verdict: 'warning',
        message: `${message}: etcd reads from the disk what does not fit, and may be killed as it starts`,
        remedy: patchCommand(kubectl, metadata.name, moreMemory(spec, largest)),
      };
}

function largestDatabaseOf({ cluster }: Examination): number {
  return Math.max(0, ...(cluster.status?.members ?? []).map(({ dbSizeBytes = 0 }) => dbSizeBytes));
}

function versions(seen: Examination, programs: Programs): Verdict {
  const bugs = seen.cluster.status?.conditions?.find(({ type }) => type === 'UpgradeBlocked');
  if (bugs !== undefined && (bugs.status === 'True' || bugs.reason === 'KnownBugs')) {
    const { reason, message } = bugs;
    return {
      verdict: 'warning',
      message,
      remedy: suggestCommand({ reason, message }, { ...seen, programs }),
    };
  }
  const run = new Set((seen.cluster.status?.members ?? []).flatMap(({ version }) => version ?? []));
  return good(run.size === 0 ? 'no member has said' : `etcd ${[...run].join(' and ')}`);
}

function storageClass({ cluster, storageClasses }: Examination, { kubectl }: Programs): Verdict {
  const wanted = storageClassOf(cluster.spec.storage);
  if (storageClasses === undefined) {
    return {
      verdict: 'unknown',
      message: 'you may not list StorageClasses',
      remedy: 'kubectl auth can-i list storageclasses',
    };
  }
  const found = storageClasses.find(({ name, isDefault }) =>
    wanted === undefined ? isDefault : name === wanted,
  );
  if (found === undefined) {
    const message =
      wanted === undefined ? 'there is no default one, and the spec names none' : `there is no ${wanted}`;
    const [other] = storageClasses;
    const remedy =
      other === undefined
        ? 'kubectl get storageclass'
        : patchCommand(kubectl, cluster.metadata.name, { storage: { storageClassName: other.name } });
    return { verdict: 'bad', message, remedy };
  }
  return found.canGrow
    ? good(`volumes of ${found.name} can grow`)
    : {
        verdict: 'warning',
        message: `volumes of ${found.name} cannot grow, so a full one cannot be mended`,
        remedy: `kubectl patch storageclass ${found.name} -p '{"allowVolumeExpansion":true}'`,
      };
}

function policies({ cluster, closingPolicies }: Examination, { kubectl }: Programs): Verdict {
  const [closing] = closingPolicies;
  return closing === undefined || cluster.spec.security?.networkPolicy === true
    ? good('none keeps members from each other')
    : {
        verdict: 'bad',
        message: `NetworkPolicy ${closing} lets nobody in, members included`,
        remedy: patchCommand(kubectl, cluster.metadata.name, { security: { networkPolicy: true } }),
      };
}

function backups(seen: Examination, programs: Programs): Verdict {
  const { cluster, backups: all } = seen;
  const { lastBackupTime } = cluster.status ?? {};
  const found = ofTroubles(seen, programs, OF_BACKUPS, `the last one is of ${lastBackupTime}`);
  if (found.verdict === 'bad' || lastBackupTime !== undefined) {
    return found;
  }
  return all.length === 0
    ? {
        verdict: 'warning',
        message: 'there is none, and no schedule',
        remedy: 'kubectl explain etcdbackup.spec',
      }
    : {
        verdict: 'warning',
        message: 'no schedule has made one',
        remedy: `${programs.program} backup ${cluster.metadata.name}`,
      };
}
