/** The checks of `kubectl etcd doctor` for database space, memory and storage. */

import { storageClassOf } from '../../api/validation/storage-rules.ts';
import { suggestCommand } from '../../resources/diagnosis/look-up-problem-advice.ts';
import { type CommandPrefixes, patchCommand } from '../../resources/diagnosis/patch-command.ts';
import {
  COMPACTION_PATCH,
  memoryLimitOf,
  moreMemoryPatch,
  quotaBytesOf,
} from '../../resources/diagnosis/suggested-spec-patches.ts';
import type { Examination } from '../inspect/doctor-data-types.ts';
import { bytesText } from '../output/status-table.ts';
import { good, type Verdict } from './doctor-check-result.ts';

/** The share of the quota at which agents warn about the database size. It also applies to the memory limit. */
const FULL_SHARE = 0.8;

export function checkSpace(observation: Examination, programs: CommandPrefixes): Verdict {
  const quota = quotaBytesOf(observation.cluster.spec);
  const largest = largestDatabaseOf(observation);
  const message = `the largest database uses ${bytesText(largest)} of the ${bytesText(quota)} quota`;
  return largest < FULL_SHARE * quota
    ? good(message)
    : {
        verdict: 'warning',
        message,
        remedy: suggestCommand({ reason: 'SpaceLow', message }, { ...observation, programs }),
      };
}

export function checkCompaction({ cluster }: Examination, { kubectl }: CommandPrefixes): Verdict {
  const retention = cluster.spec.etcd?.autoCompactionRetention;
  if (cluster.status?.conditions?.some(({ type }) => type === 'CompactionNeeded') === true) {
    return {
      verdict: 'warning',
      message: 'nothing compacts the key history, which will fill the quota',
      remedy: patchCommand(kubectl, cluster.metadata.name, COMPACTION_PATCH),
    };
  }
  return good(
    retention === undefined
      ? 'automatic compaction is off, and no member reports a large uncompacted history'
      : `the retention of automatic compaction is ${retention}`,
  );
}

/** Compares the memory limit with the actual database size, because the default limit is below the default quota. */
export function checkMemory(observation: Examination, { kubectl }: CommandPrefixes): Verdict {
  const { spec, metadata } = observation.cluster;
  const limit = memoryLimitOf(spec);
  if (limit === undefined) {
    return good('the spec sets no memory limit for etcd');
  }
  const largest = largestDatabaseOf(observation);
  const message = `etcd's memory limit is ${bytesText(limit)}, and the largest database is ${bytesText(largest)}`;
  return largest < FULL_SHARE * limit
    ? good(message)
    : {
        verdict: 'warning',
        message: `${message}; etcd reads data that does not fit in memory from disk, and may be OOMKilled at startup`,
        remedy: patchCommand(kubectl, metadata.name, moreMemoryPatch(spec, largest)),
      };
}

function largestDatabaseOf({ cluster }: Examination): number {
  return Math.max(0, ...(cluster.status?.members ?? []).map(({ dbSizeBytes = 0 }) => dbSizeBytes));
}

export function checkStorageClass(
  { cluster, storageClasses }: Examination,
  { kubectl }: CommandPrefixes,
): Verdict {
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
        : patchCommand(kubectl, cluster.metadata.name, { storage: { storageClassName: other.name } });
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
