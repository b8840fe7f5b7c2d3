/** Defragments a cluster member by member, the leader last, as the operator's own Job does. */

import type { EtcdId } from '../../model/member.ts';
import { type AskedVoter, type DefragWish, planDefrag } from '../../model/plan-defrag.ts';
import { STAND_STILL_SECONDS_MAX } from '../../model/stand-still.ts';
import { pause } from '../../runtime/abort.ts';
import { CtlError } from '../ctl-error.ts';
import type { SeenCluster } from '../inspect/observation.ts';
import { askedVoters, readEndpointStatus } from './endpoint-status.ts';
import type { Etcdctl } from './etcdctl.ts';

/** A member is back within seconds of its defragmentation. */
const LOOK_AGAIN_MS = 1_000;
const WAIT_MS_MAX = 60_000;
/** Everybody, and where they are: whoever types this may have no right to replace Pods. */
const WISH: DefragWish = { freeRatio: 0, restarts: false };
const NOBODY: ReadonlySet<EtcdId> = new Set();

type Defragmented = {
  readonly member: string;
  readonly beforeBytes: number;
  readonly afterBytes: number;
};

/** `tell`: what is done next. @throws CtlError where not every voter serves */
export async function defragment(
  etcdctl: Etcdctl,
  seen: SeenCluster,
  tell: (text: string) => void,
  signal: AbortSignal,
): Promise<readonly Defragmented[]> {
  const before = new Map<EtcdId, AskedVoter>();
  const led = new Set<EtcdId>();
  let voters = await askVoters(etcdctl, seen, signal);
  let waitingSinceMs = performance.now();
  for (;;) {
    const step = planDefrag(voters, { defragmented: new Set(before.keys()), restarted: NOBODY, led }, WISH);
    switch (step.kind) {
      case 'done':
        return [...before].map(([id, { member, status }]) => ({
          member: member.name,
          beforeBytes: status?.dbSizeBytes ?? 0,
          afterBytes: voters.find((each) => each.member.id === id)?.status?.dbSizeBytes ?? 0,
        }));
      case 'wait':
        if (performance.now() - waitingSinceMs > WAIT_MS_MAX) {
          const message = `one member may stand still only while all others serve, and ${step.why}: see \`kubectl etcd why\`.`;
          throw new CtlError('CLUSTER_NOT_WHOLE', message);
        }
        tell(`Waiting: ${step.why}`);
        break;
      case 'hand-over':
        tell(`Handing over the leadership of ${step.leader.name}`);
        await etcdctl.ask(['move-leader', step.target], signal, step.leader.clientUrls);
        led.add(step.leader.id);
        break;
      case 'restart':
      case 'defragment': {
        const { id, name, clientUrls } = step.member;
        tell(`Defragmenting ${name}`);
        const timeout = `--command-timeout=${STAND_STILL_SECONDS_MAX}s`;
        await etcdctl.ask(['defrag', timeout], signal, clientUrls);
        before.set(id, voters.find(({ member }) => member.id === id) ?? notAsked(step.member));
        waitingSinceMs = performance.now();
      }
    }
    await pause(LOOK_AGAIN_MS, signal);
    signal.throwIfAborted();
    voters = await askVoters(etcdctl, seen, signal);
  }
}

function notAsked(member: AskedVoter['member']): AskedVoter {
  return { member, status: undefined, isSendingSnapshot: false };
}

/** Each by itself: one that is silent makes etcdctl fail for all. */
export async function askVoters(
  etcdctl: Pick<Etcdctl, 'ask'>,
  { cluster }: SeenCluster,
  signal: AbortSignal,
): Promise<readonly AskedVoter[]> {
  const rows = cluster.status?.members ?? [];
  const answers = await Promise.all(
    rows.map(({ clientURL = '' }) =>
      clientURL === ''
        ? ''
        : etcdctl.ask(['endpoint', 'status', '-w', 'json'], signal, [clientURL]).catch(() => ''),
    ),
  );
  signal.throwIfAborted();
  return askedVoters(rows, answers.flatMap(readEndpointStatus));
}
