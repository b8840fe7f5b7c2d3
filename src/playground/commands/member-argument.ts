/** Parses a member on the command line: `leader`, `follower`, an ordinal, or a name such as `demo-2`. */
import { randomInt } from 'node:crypto';
import type { Command } from 'commander';
import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { chooseMember } from '../demo/choose-member.ts';
import type { MemberSelector } from '../demo/demo-step-types.ts';
import { createRandom } from '../demo/random.ts';
import type { ClusterSnapshot, MemberSnapshot } from '../local/cluster-status-types.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';

const SEED_END = 2 ** 32;

/**
 * Returns the member that `selector` currently refers to.
 * @throws LocalClusterError `ORDINAL_INVALID` if there is no such member
 */
export async function resolveMemberArgument(
  selector: string,
  snapshot: ClusterSnapshot,
  signal: AbortSignal,
): Promise<MemberSnapshot> {
  const ordinal = await resolveOrdinal(selector, snapshot, signal);
  const member = snapshot.members.find((each) => each.ordinal === ordinal);
  if (member === undefined) {
    const names = snapshot.members.map((each) => each.name);
    throw new LocalClusterError(
      'ORDINAL_INVALID',
      `member ${selector} does not exist; ${names.length === 0 ? 'the cluster currently has no members' : `existing members: ${names.join(', ')}`}`,
    );
  }
  return member;
}

async function resolveOrdinal(
  selector: string,
  snapshot: ClusterSnapshot,
  signal: AbortSignal,
): Promise<number> {
  const parsed = parseSelector(selector, snapshot);
  const clients = createEtcd3Clients();
  try {
    const maintenance = createEtcd3MaintenanceApi(clients);
    const random = createRandom(randomInt(SEED_END));
    const chosen = await chooseMember(parsed, snapshot.members, maintenance, random, signal);
    if (typeof chosen !== 'number') {
      throw new LocalClusterError('ORDINAL_INVALID', `${chosen.invalid}; specify an ordinal instead`);
    }
    return chosen;
  } finally {
    clients.close();
  }
}

function parseSelector(selector: string, snapshot: ClusterSnapshot): MemberSelector {
  if (selector === 'leader' || selector === 'follower') {
    return selector;
  }
  return snapshot.members.find((member) => member.name === selector)?.ordinal ?? parseOrdinal(selector);
}

/** Parses an ordinal. Returns -1 for other text, so that the caller's error lists the existing members. */
function parseOrdinal(selector: string): number {
  return /^[0-9]$/.test(selector) ? Number(selector) : -1;
}

/** Exits with a usage error if `text` cannot refer to a member of any cluster. */
export function checkMemberArgument(text: string, command: Command): void {
  if (!/^(leader|follower|[0-8]|[a-z][a-z0-9-]*-[0-8])$/.test(text)) {
    command.error(
      `"${text}" is not a valid member; specify leader, follower, an ordinal from 0 to 8, or a name such as demo-2.`,
      {
        exitCode: EXIT.usage,
      },
    );
  }
}
