/** A restore takes its data beside the old data, which stays on the volume in case it is wanted back. */
import type { Decision } from '../../../model/decision.ts';
import type { MemberView, Self } from '../../../model/member-view.ts';
import type { VolumeSpace } from '../../../model/volume.ts';
import { wait } from '../because.ts';
import { neededToGoOn } from '../space/room.ts';
import { versionedRecordOf } from '../startup/ownership.ts';

/** The wait for room, before this member claims to be the seed; undefined where there is room, or nobody knows. */
export function waitForRoomToRestore(view: MemberView): Decision | undefined {
  const { restore, record } = versionedRecordOf(view) ?? {};
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  const isMeant = restore !== undefined && restore.generation === record?.generation;
  const why = isMeant ? whyNoRoom(space, restore.bytes ?? 0, view.self) : undefined;
  return why === undefined ? undefined : wait('forming', 'RestoreLacksRoom', why);
}

/** What to tell people where `bytes` of restored data do not fit on the volume, beside what etcd needs to go on. */
export function whyNoRoom(
  space: VolumeSpace | undefined,
  bytes: number,
  { names, ordinal }: Pick<Self, 'names' | 'ordinal'>,
): string | undefined {
  const needed = space === undefined ? 0 : bytes + neededToGoOn(space);
  const missing = needed - (space?.leftBytes ?? 0);
  if (space === undefined || missing <= 0) {
    return undefined;
  }
  const size = `${Math.ceil((space.sizeBytes + missing) / GIBIBYTE)}Gi`;
  const patch = JSON.stringify({ spec: { storage: { size } } });
  return `The data of the backup takes ${Math.ceil(needed / 1e6)} MB of the volume of ordinal ${ordinal}, and less is left beside the old data, which is kept; nothing is taken. Enlarge the volumes: \`kubectl --namespace ${names.namespace} patch etcdcluster ${names.cluster} --type=merge --patch '${patch}'\`.`;
}

const GIBIBYTE = 1024 ** 3;
