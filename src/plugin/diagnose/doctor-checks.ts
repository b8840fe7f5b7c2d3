/** The checks of `kubectl etcd doctor`, in order of importance. */

import { storageClassOf } from '../../api/validation/storage-rules.ts';
import { quorumOf } from '../../model/member.ts';
import { clientSecretsOf } from '../../resources/backup/client-secrets.ts';
import { secretSourcesOf } from '../../resources/backup/credential-mount-paths.ts';
import { suggestCommand } from '../../resources/diagnosis/look-up-problem-advice.ts';
import { type CommandPrefixes, patchCommand } from '../../resources/diagnosis/patch-command.ts';
import {
  COMPACTION_PATCH,
  memoryLimitOf,
  moreMemoryPatch,
  quotaBytesOf,
} from '../../resources/diagnosis/suggested-spec-patches.ts';
import type { ClusterProblem, Examination } from '../inspect/observed-cluster-state.ts';
import { bytesText } from '../output/status-table.ts';
import type { DoctorFacts, DoctorVerdict } from './doctor-verdict.ts';
import { good, MISSING_INPUT } from './doctor-verdict.ts';
import { findClusterProblems, trueCondition } from './find-problems.ts';
import { checkPlacement, checkPolicies } from './platform-checks.ts';
import { isDisabledBySpec, isSetupInProgress } from './recognize-operations-in-progress.ts';

export type DoctorFinding = { readonly about: string } & DoctorVerdict;

type Check = (facts: DoctorFacts) => DoctorVerdict;

/** Older warnings in etcd's log may no longer apply. */
const RECENT_MS = 10 * 60_000;
/** Members reconnect to each other within this time after the last readiness change. */
const SETTLED_MS = 10_000;
/** Fewer warnings are treated as transient. */
const WARNINGS_MIN = 3;

const CHECKS: Readonly<Record<string, Check>> = {
  operator: (facts) => checkProblems(facts, ['OperatorSilent'], 'the cluster status is up to date'),
  quorum: (facts) => MISSING_INPUT.pods(facts) ?? checkQuorum(facts),
  members: (facts) => checkProblems(facts, undefined, 'no member is stuck or needs manual intervention'),
  DNS: checkEtcdLog(
    /no such host|server misbehaving|lookup .* on /,
    'no recent DNS errors between members',
    'get endpointslices',
  ),
  ports: checkEtcdLog(
    /connection refused|i\/o timeout|no route to host/,
    'no recent connection errors between members',
    'get networkpolicy',
  ),
  TLS: checkCondition('TLSReady', /certificate|tls:/),
  users: checkCondition('AuthReady', /authentication failed|invalid auth token/),
  disks: checkEtcdLog(
    /slow fdatasync|slow disk|apply request took too long/,
    'no recent slow-disk warnings',
    'get pvc',
  ),
  space: checkSpace,
  compaction: checkCompaction,
  memory: checkMemory,
  versions: checkVersions,
  clock: checkEtcdLog(/clock drift|clock difference/, 'no recent clock drift warnings', 'get pods -o wide'),
  StorageClass: checkStorageClass,
  policies: checkPolicies,
  placement: checkPlacement,
  backups: checkBackups,
  Secrets: checkSecrets,
};

/** A check that finds no problem passes only if it had all of these inputs. */
const INPUTS: Readonly<Record<string, readonly (keyof typeof MISSING_INPUT)[]>> = {
  operator: ['operator'],
  members: ['pods', 'status'],
  DNS: ['logs'],
  ports: ['logs'],
  TLS: ['status'],
  users: ['status'],
  disks: ['logs'],
  space: ['status', 'reports'],
  compaction: ['status', 'reports'],
  memory: ['pods', 'status', 'reports'],
  versions: ['status', 'reports'],
  clock: ['logs'],
  backups: ['backups', 'status'],
  Secrets: ['backups'],
};

export function runDoctorChecks(
  observation: Examination,
  programs: CommandPrefixes,
): readonly DoctorFinding[] {
  const facts = { ...observation, programs };
  return Object.entries(CHECKS).map(([about, check]) => {
    const found = check(facts);
    const [missing] =
      found.verdict === 'good'
        ? (INPUTS[about] ?? []).flatMap((input) => MISSING_INPUT[input](facts) ?? [])
        : [];
    return { about, ...(missing ?? found) };
  });
}

const BACKUP_REASONS = [
  'BackupLate',
  'BackupRetried',
  'BackupFailed',
  'PredecessorBackups',
  'ArchiveInterrupted',
  'RestoreWaits',
];

/** Reasons that a check other than `members` reports. */
const REPORTED_ELSEWHERE: ReadonlySet<string> = new Set([
  'OperatorSilent',
  ...BACKUP_REASONS,
  'KnownBugs',
  'QuorumLost',
  'NoQuorum',
  'Hibernating',
]);

function checkProblems(
  facts: DoctorFacts,
  reasons: readonly string[] | undefined,
  goodMessage: string,
): DoctorVerdict {
  const isRelevant = ({ reason }: ClusterProblem): boolean =>
    reasons === undefined ? !REPORTED_ELSEWHERE.has(reason) : reasons.includes(reason);
  const problem = findClusterProblems(facts).find(isRelevant);
  return problem === undefined
    ? good(goodMessage)
    : { verdict: 'bad', message: messageOf(problem), remedy: suggestCommand(problem, facts) };
}

function messageOf({ member, message }: ClusterProblem): string {
  return member === undefined || message.includes(member) ? message : `${member}: ${message}`;
}

function checkQuorum({ cluster, pods = [], programs }: DoctorFacts): DoctorVerdict {
  const voters = (cluster.status?.members ?? []).filter(({ role }) => role === 'Leader' || role === 'Voter');
  const serving = voters.filter(({ name }) => pods.some((pod) => pod.name === name && pod.ready)).length;
  const needed = quorumOf(voters.length);
  const why = `${programs.program} why ${cluster.metadata.name}`;
  const counted = `${serving} of ${voters.length} voters are serving (quorum is ${needed})`;

  if (cluster.status?.phase === 'Stopped' && cluster.status.takeover !== undefined) {
    return good('quorum is not needed, because the cluster is superseded and stopped');
  }
  if (voters.length === 0) {
    return cluster.spec.size === 0
      ? good('quorum is not needed, because the cluster is hibernated')
      : { verdict: 'unknown', message: 'no voters have been reported yet', remedy: why };
  }

  if (serving < needed && cluster.status?.phase === 'Creating') {
    return { verdict: 'unknown', message: `${counted}; the cluster is still being created`, remedy: why };
  }
  if (serving < needed) {
    return { verdict: 'bad', message: `${counted}, so the cluster cannot accept writes`, remedy: why };
  }
  // Pods on a lost node stay ready until Kubernetes notices the loss.
  if (trueCondition(cluster, 'QuorumLost') !== undefined) {
    return {
      verdict: 'bad',
      message: 'quorum is lost, although the Pods are still marked ready; the cluster cannot accept writes',
      remedy: why,
    };
  }
  return serving === needed && voters.length > 1
    ? { verdict: 'warning', message: `${counted}; one more failure stops all writes`, remedy: why }
    : good(counted);
}

/** Builds a check that warns if etcd has recently and repeatedly logged a warning that matches `pattern`. */
function checkEtcdLog(pattern: RegExp, goodMessage: string, kubectlArgs: string): Check {
  return ({ complaints, atMs, pods = [], programs }) => {
    // Connection errors are expected while members start and stop.
    const changedMs = Math.max(0, ...pods.map(({ readySinceMs = 0 }) => readySinceMs)) + SETTLED_MS;
    const recent = complaints.filter(
      (each) =>
        each.atMs > Math.max(atMs - RECENT_MS, changedMs) &&
        (pattern.test(each.message) || pattern.test(each.error)),
    );
    const last = recent.at(-1);
    return last === undefined || recent.length < WARNINGS_MIN
      ? good(goodMessage)
      : {
          verdict: 'warning',
          message: `${last.member} logged this warning (${recent.length} recent matches in the cluster): ${[last.message, last.error].filter(Boolean).join(': ')}`,
          remedy: `${programs.kubectl} ${kubectlArgs}`,
        };
  };
}

function checkCondition(conditionType: 'TLSReady' | 'AuthReady', pattern: RegExp): Check {
  return (facts) => {
    const found = facts.cluster.status?.conditions?.find(({ type }) => type === conditionType);
    if (found === undefined) {
      return {
        verdict: 'unknown',
        message: `the operator has not reported the ${conditionType} condition`,
        remedy: `${facts.programs.program} why ${facts.cluster.metadata.name}`,
      };
    }
    const { reason, message } = found;
    if (reason === 'PasswordsUnencrypted') {
      const remedy = `${facts.programs.kubectl} edit etcdcluster ${facts.cluster.metadata.name}`;
      return { verdict: 'warning', message, remedy };
    }
    if (isSetupInProgress(reason)) {
      const remedy = `${facts.programs.program} status ${facts.cluster.metadata.name} --watch`;
      return { verdict: 'unknown', message, remedy };
    }
    return found.status === 'True' || isDisabledBySpec(reason)
      ? checkEtcdLog(pattern, message, 'get secrets')(facts)
      : { verdict: 'bad', message, remedy: suggestCommand({ reason, message }, facts) };
  };
}

function checkVersions(facts: DoctorFacts): DoctorVerdict {
  const bugs = facts.cluster.status?.conditions?.find(({ type }) => type === 'UpgradeBlocked');
  if (bugs !== undefined && (bugs.status === 'True' || bugs.reason === 'KnownBugs')) {
    const { reason, message } = bugs;
    return { verdict: 'warning', message, remedy: suggestCommand({ reason, message }, facts) };
  }
  const run = new Set((facts.cluster.status?.members ?? []).flatMap(({ version }) => version ?? []));
  return good(`etcd ${[...run].join(' and ')}`);
}

function checkBackups(facts: DoctorFacts): DoctorVerdict {
  const { cluster, backups: all } = facts;
  const { lastBackupTime } = cluster.status ?? {};
  const found = checkProblems(facts, BACKUP_REASONS, `the last backup completed at ${lastBackupTime}`);
  if (found.verdict === 'bad' || lastBackupTime !== undefined) {
    return found;
  }
  return all.length === 0
    ? (MISSING_INPUT.backups(facts) ?? {
        verdict: 'warning',
        message: 'the cluster has no backup and no backup schedule',
        remedy: 'kubectl explain etcdbackup.spec',
      })
    : {
        verdict: 'warning',
        message: 'no scheduled backup has completed yet',
        remedy: `${facts.programs.program} backup ${cluster.metadata.name}`,
      };
}

/** Lists the Secrets that a restore at another site needs, and that the backups do not hold. */
function checkSecrets({ cluster, backups, programs }: DoctorFacts): DoctorVerdict {
  const all = backups.filter(({ schedule }) => schedule === undefined);
  const sources = all.some(({ isSchedule }) => isSchedule) ? all.filter(({ isSchedule }) => isSchedule) : all;
  if (sources.length === 0) {
    return good('no EtcdBackup depends on a Secret');
  }
  const stored = sources.flatMap(({ status }) => status.storedSpec?.secrets ?? []);
  const unstored = clientSecretsOf(cluster.metadata.name, cluster.spec).filter(
    ({ name }) => !stored.includes(name),
  );
  const access = sources.flatMap(({ spec }) =>
    secretSourcesOf(spec, spec.encryption).map(({ secret }) => secret),
  );
  const names = [...new Set([...access, ...unstored.map(({ name }) => name)])];
  const message =
    names.length === 0
      ? 'a restore at another site needs no Secret'
      : `a restore at another site needs Secrets that the backups do not hold, so keep copies elsewhere: ${names.join(', ')}`;
  const encrypted = sources.find(
    ({ spec, isSchedule }) => isSchedule && spec.encryption && !spec.includeSecrets,
  );
  const remedy = encrypted
    ? `${programs.kubectl} patch etcdbackup ${encrypted.name} --type=merge --patch '{"spec":{"includeSecrets":true}}'`
    : 'kubectl explain etcdbackup.spec.includeSecrets';
  // The user may well manage the Secrets that the spec names, but nothing else has those that the operator generates.
  const isAtRisk = unstored.some(({ keys }) => keys === undefined);
  return isAtRisk ? { verdict: 'warning', message, remedy } : good(message);
}

/** The share of the quota at which agents warn about the database size. It also applies to the memory limit. */
const FULL_SHARE = 0.8;

function checkSpace(facts: DoctorFacts): DoctorVerdict {
  const quota = quotaBytesOf(facts.cluster.spec);
  const largest = largestDatabaseOf(facts);
  const message = `the largest database uses ${bytesText(largest)} of the ${bytesText(quota)} quota`;
  return largest < FULL_SHARE * quota
    ? good(message)
    : { verdict: 'warning', message, remedy: suggestCommand({ reason: 'SpaceLow', message }, facts) };
}

function checkCompaction({ cluster, programs }: DoctorFacts): DoctorVerdict {
  const retention = cluster.spec.etcd?.autoCompactionRetention;
  if (cluster.status?.conditions?.some(({ type }) => type === 'CompactionNeeded') === true) {
    return {
      verdict: 'warning',
      message: 'nothing compacts the key history, which will fill the quota',
      remedy: patchCommand(programs.kubectl, cluster.metadata.name, COMPACTION_PATCH),
    };
  }
  return good(
    retention === undefined
      ? 'automatic compaction is off, and no member reports a large uncompacted history'
      : `the retention of automatic compaction is ${retention}`,
  );
}

/** Compares the memory limit with the actual database size, because the default limit is below the default quota. */
function checkMemory(facts: DoctorFacts): DoctorVerdict {
  const { spec, metadata } = facts.cluster;
  const [kill] = [
    ...(facts.pods ?? []).map(({ name, oomKillTime }) => ({ name, lastOOMKillTime: oomKillTime })),
    ...(facts.cluster.status?.members ?? []),
  ].filter(({ lastOOMKillTime }) => lastOOMKillTime !== undefined);
  if (kill !== undefined) {
    const message = `etcd on ${kill.name} was OOMKilled at ${kill.lastOOMKillTime}`;
    const remedy = suggestCommand({ reason: 'OutOfMemory', member: kill.name, message }, facts);
    return { verdict: 'bad', message, remedy };
  }

  const limit = memoryLimitOf(spec);
  if (limit === undefined) {
    return good('the spec sets no memory limit for etcd');
  }
  const largest = largestDatabaseOf(facts);
  const message = `etcd's memory limit is ${bytesText(limit)}, and the largest database is ${bytesText(largest)}`;
  return largest < FULL_SHARE * limit
    ? good(message)
    : {
        verdict: 'warning',
        message: `${message}; etcd reads data that does not fit in memory from disk, and may be OOMKilled at startup`,
        remedy: patchCommand(facts.programs.kubectl, metadata.name, moreMemoryPatch(spec, largest)),
      };
}

function largestDatabaseOf({ cluster }: Examination): number {
  return Math.max(0, ...(cluster.status?.members ?? []).map(({ dbSizeBytes = 0 }) => dbSizeBytes));
}

function checkStorageClass({ cluster, storageClasses, programs }: DoctorFacts): DoctorVerdict {
  const className = storageClassOf(cluster.spec.storage);
  if (storageClasses === undefined) {
    return {
      verdict: 'unknown',
      message: 'you do not have permission to list StorageClasses',
      remedy: 'kubectl auth can-i list storageclasses',
    };
  }

  const found = storageClasses.find(({ name, isDefault }) =>
    className === undefined ? isDefault : name === className,
  );
  if (found === undefined) {
    const message =
      className === undefined
        ? 'there is no default StorageClass, and the spec does not name a StorageClass'
        : `StorageClass ${className} does not exist`;
    const [other] = storageClasses;
    const remedy =
      other === undefined
        ? 'kubectl get storageclass'
        : patchCommand(programs.kubectl, cluster.metadata.name, {
            storage: { storageClassName: other.name },
          });
    return { verdict: 'bad', message, remedy };
  }

  return found.canGrow
    ? good(`${found.name} allows volume expansion`)
    : {
        verdict: 'warning',
        message: `${found.name} does not allow volume expansion, so a full volume cannot be enlarged`,
        remedy: `kubectl patch storageclass ${found.name} -p '{"allowVolumeExpansion":true}'`,
      };
}
