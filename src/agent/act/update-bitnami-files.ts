/**
 * Keeps a volume usable for Bitnami's scripts, so that a release can return to that chart. Their preStop hook logs the
 * removal of its member. At the next start, they erase the data if that log exists, and register the member again.
 */

import { access, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { dataDirectoryOf } from '../../adapters/volume/move-data-directory.ts';
import { flushDirectory, writeFileDurably } from '../../adapters/volume/write-file-durably.ts';
import type { MemberView } from '../../model/agent-observed-state.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { Log } from '../../runtime/logger.ts';

const REMOVAL_LOG = 'member_removal.log';
const MEMBER_ID_FILE = 'member_id';

/**
 * Returns a function that replaces the log with the ID of the member, once a quorum lists the member as a voter. Until
 * then, the log is right: the scripts cannot use the data of a learner.
 */
export function createBitnamiFilesUpdater(
  volume: string,
  logger: Pick<Log, 'warn'>,
): (view: Pick<MemberView, 'etcd' | 'voters'>) => Promise<void> {
  let isDone = false;
  return async ({ etcd, voters }) => {
    if (isDone || etcd.kind !== 'running' || voters.kind !== 'linearizable') {
      return;
    }
    const { memberId } = etcd.status;
    isDone = voters.members.some(({ id, isLearner }) => id === memberId && !isLearner);
    if (isDone) {
      await replaceLog(volume, memberId).catch((error: unknown) => {
        isDone = errorCode(error) === 'ENOENT';
        if (!isDone) {
          logger.warn(
            `Failed to replace ${REMOVAL_LOG}, which the Bitnami chart has left: ${errorText(error)}.`,
          );
        }
      });
    }
  };
}

async function replaceLog(volume: string, memberId: string): Promise<void> {
  await access(join(volume, REMOVAL_LOG));
  await writeFileDurably(join(dataDirectoryOf(volume), MEMBER_ID_FILE), `${memberId}\n`);
  await rm(join(volume, REMOVAL_LOG));
  await flushDirectory(volume);
}
