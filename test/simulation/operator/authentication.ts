/** A cluster with client TLS and without authentication, whose backups all have authentication enabled. */

import { lazyIssuer } from '../../../src/adapters/pki/lazy-issuer.ts';
import type { OpenAuthClient } from '../../../src/operator/auth/auth-reconciler.ts';
import type { Issuer } from '../../../src/operator/tls/certificate-reconcile-types.ts';
import { addressOf } from './member-objects.ts';
import type { Json } from './object-store.ts';
import { type Stage, sleep } from './stage.ts';

const { ca, leaf } = lazyIssuer;

/** Returns the real issuer. Virtual time stands still while it works, so that a run stays repeatable. */
export function issuerOf(stage: Stage): Issuer {
  const track = <T>(work: Promise<T>): Promise<T> => {
    stage.realWork = Promise.all([stage.realWork, work]);
    return stage.realWork.then(() => sleep(stage, 1)).then(() => work);
  };
  return {
    ca: (...args) => track(ca(...args)),
    leaf: (...args) => track(leaf(...args)),
  };
}

/** Models the only two calls that a cluster without authentication in its spec needs. */
export function authClientOf(stage: Stage): OpenAuthClient {
  return async (members) => {
    const call = async (clientUrl: string, answer: (clusterId: Json) => Json): Promise<Json> => {
      await sleep(stage, stage.world.random.between(1, 40));
      const host = new URL(members.find((each) => each.clientUrl === clientUrl)?.dialUrl ?? clientUrl)
        .hostname;
      const etcd = stage.world.kube.pods.find((pod) => addressOf(pod) === host)?.etcd;
      return etcd?.kind === 'serving'
        ? { kind: 'answered', value: answer(etcd.proc.dir.clusterId) }
        : { kind: 'unknown', why: 'no response' };
    };
    const api: Json = {
      status: (url: string) =>
        call(url, (clusterId) => ({ clusterId, enabled: stage.withAuth.has(clusterId), revision: 1n })),
      change: (url: string) => call(url, (clusterId) => void stage.withAuth.delete(clusterId)),
    };
    return { api, close: () => undefined };
  };
}
