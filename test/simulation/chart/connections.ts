/** The calls of Jobs and agents to the API server and to etcd. Other processes run between any two calls. */
import type { AuthApi } from '../../../src/adapters/etcd/auth-api.ts';
import { fakeAuthApi } from '../../support/fake-auth-api.ts';
import type { ObjectApi } from '../../support/watched-object-api.ts';
import { linearizableList } from '../etcd-calls.ts';
import { addressOf } from '../operator/member-objects.ts';
import { objectApiOf } from '../operator/object-api.ts';
import type { Json } from '../operator/object-store.ts';
import { NEVER } from '../operator/operator-process.ts';
import { sleep } from '../operator/stage.ts';
import { authStoreOf, type Release } from './release.ts';

export type Process = {
  readonly dead: AbortSignal;
  readonly evict?: () => void;
  /** Called when the process sends a write to the API server. */
  readonly onWrite?: () => void;
};

/** The longest time that a call takes to arrive. */
export const DELAY_MS_MAX = 3_000;

/** A sent call takes effect even if its process dies. */
async function call(
  release: Release,
  process: Process,
  isWrite: boolean,
  perform: () => Json,
): Promise<Json> {
  const { random } = release.world;
  const isFaulty = (): boolean => random.chance(release.faultRate / (isWrite ? 1 : 50));
  await (process.dead.aborted ? NEVER() : sleep(release, random.between(1, isFaulty() ? DELAY_MS_MAX : 30)));
  const outcome = await perform();
  if (isFaulty()) {
    process.evict?.();
  }
  if (process.dead.aborted) {
    return NEVER();
  }
  return isFaulty() ? { kind: 'unknown', why: 'the response was lost' } : outcome;
}

export function apiOf(release: Release, process: Process): ObjectApi {
  return objectApiOf(release.store, {
    call: (isWrite, perform) => {
      if (isWrite && !process.dead.aborted) {
        process.onWrite?.();
      }
      return call(release, process, isWrite, perform);
    },
    delivery: NEVER,
  });
}

/** URLs have the address of a Pod. Without a password, the caller authenticates with a certificate. */
export function authApiOf(release: Release, process: Process, password?: string): AuthApi {
  const { world } = release;
  const method =
    (name: keyof AuthApi) =>
    (url: string, ...args: Json[]) =>
      call(release, process, name === 'change', () => {
        const etcd = world.kube.pods.find((pod) => addressOf(pod) === new URL(url).hostname)?.etcd;
        if (etcd?.kind !== 'serving' || linearizableList(world, etcd.proc) === undefined) {
          return { kind: 'unknown', why: 'no response' };
        }
        const { clusterId } = etcd.proc.dir;
        const store = authStoreOf(release, clusterId);
        return store.enabled && password !== undefined && store.verdictOn('root', password) !== 'right'
          ? { kind: 'unknown', why: 'authentication failed' }
          : Reflect.apply(Object.assign(fakeAuthApi(store), { clusterId })[name], undefined, [url, ...args]);
      });
  return {
    status: method('status'),
    roles: method('roles'),
    users: method('users'),
    checkPassword: method('checkPassword'),
    change: method('change'),
  };
}
