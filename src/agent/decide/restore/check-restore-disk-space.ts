/**
 * Checks the disk space for a restore. The previous data stays on the volume for a rollback, so the restored data must
 * fit in addition.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView, Self } from '../../../model/agent-observed-state.ts';
import { memberNameOf } from '../../../model/member-names-and-urls.ts';
import type { VolumeSpace } from '../../../model/member-volume-state.ts';
import { wait } from '../build-decisions.ts';
import { requiredFreeBytes } from '../disk-space/low-disk-space-protection.ts';
import { versionedRecordOf } from '../startup/volume-data-ownership.ts';
import { isDownloaded } from './plan-download.ts';

/**
 * Returns a wait that keeps this member from claiming the seed, or undefined if the data fits or the free space is
 * unknown.
 */
export function waitForRestoreSpace(view: MemberView): Decision | undefined {
  const { restore, record } = versionedRecordOf(view) ?? {};
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  const isRestoring = restore !== undefined && restore.generation === record?.generation;
  const why =
    isRestoring && !isDownloaded(view, restore)
      ? checkRestoreSpace(space, restore.bytes ?? 0, view.self)
      : undefined;
  return why === undefined ? undefined : wait('forming', 'RestoreLacksRoom', why);
}

/** Returns a message if `bytes` of restored data and etcd's working space do not fit on the volume. */
export function checkRestoreSpace(
  space: VolumeSpace | undefined,
  bytes: number,
  { names, ordinal }: Pick<Self, 'names' | 'ordinal'>,
): string | undefined {
  const needed = space === undefined ? 0 : bytes + requiredFreeBytes(space);
  const missing = needed - (space?.leftBytes ?? 0);
  if (space === undefined || missing <= 0) {
    return undefined;
  }
  const size = `${Math.ceil((space.sizeBytes + missing) / GIBIBYTE)}Gi`;
  const patch = JSON.stringify({ spec: { storage: { size } } });
  return `The restore needs ${Math.ceil(needed / 1e6)} MB on the volume of ${memberNameOf(names, ordinal)}, but the volume does not have that much free space. The previous data is kept for a rollback, so the restore waits. Increase the volume size: \`kubectl --namespace ${names.namespace} patch etcdcluster ${names.cluster} --type=merge --patch '${patch}'\`.`;
}

const GIBIBYTE = 1024 ** 3;
