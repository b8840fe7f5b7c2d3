/** Sends requests to etcd's JSON gateway. */
import assert from 'node:assert/strict';
import { PORTS } from '../../../src/resources/ports.ts';
import type { ClusterAccess, PodAnswer } from './cluster-access.ts';
import { createEtcdGateway, type EtcdGateway } from './etcd-gateway.ts';
import { PROGRAM_PORT, startProgram } from './program-pod.ts';
import type { ClusterRef, TestCluster } from './test-cluster.ts';

/** Sends a request to etcd in a Pod and returns the response. */
export type EtcdRequester = (pod: string, path: string, json: unknown) => Promise<PodAnswer>;

/** The proxy Pod makes three attempts of 4 s each. */
const ASK_MS_MAX = 15_000;

/** Sends requests through the API server proxy, which has no client certificate. */
export function plaintextRequester(
  access: ClusterAccess,
  namespace: string,
  signal: AbortSignal,
): EtcdRequester {
  return (pod, path, json) =>
    access.askPod({ namespace, pod, port: PORTS.client }, { method: 'POST', path, json }, signal);
}

/** Returns a gateway client for the members of `cluster`, with or without TLS. */
export function gatewayOf(cluster: TestCluster): EtcdGateway {
  return createEtcdGateway(requesterOf(cluster));
}

/** Returns a function that sends requests to the members of `cluster`, with or without TLS. */
export function requesterOf(cluster: TestCluster): EtcdRequester {
  const { testbed, space } = cluster;
  const isPlain = cluster.object().spec.security?.tls === undefined;
  return isPlain
    ? plaintextRequester(testbed.access, space.namespace, testbed.signal)
    : clientRequester(cluster);
}

/** Sends a request to the first member of `cluster` and returns the response body. Fails unless the status is 200. */
export async function callEtcd(cluster: TestCluster, path: string, json: unknown): Promise<string> {
  const answer = await requesterOf(cluster)(`${cluster.name}-0`, path, json);
  assert.ok(answer.kind === 'answered' && answer.status === 200, `${path}: ${JSON.stringify(answer)}`);
  return answer.body;
}

/** Encodes a key or value for the gateway. */
export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Sends requests through a proxy Pod that has client credentials. The first request starts that Pod. */
function clientRequester(cluster: ClusterRef): EtcdRequester {
  const { testbed, space, name } = cluster;
  const asker = `asker-${name}`;
  return async (pod, path, json) => {
    const found = space.view.pod(asker);
    if (found?.ready === false) {
      // The Pod was terminated with its node, or its readiness has flapped. A Pod that outlives its ConfigMap causes a warning.
      await space.kubectl.must(['delete', 'pod', asker, '--grace-period=1']);
      await space.kubectl.must(['delete', 'configmap', asker]);
    }
    if (found?.ready !== true) {
      await startProgram(cluster, {
        pod: asker,
        files: ['asker-program.ts', 'gateway-client.ts'],
        probePath: '/',
      });
    }
    const host = `${pod}.${name}-peer.${space.namespace}.svc.cluster.local:${PORTS.client}`;
    const address = space.view.pod(pod)?.ip;
    const query = new URLSearchParams({ host, path, ...(address && { address }) });
    return testbed.access.askPod(
      { namespace: space.namespace, pod: asker, port: PROGRAM_PORT },
      { method: 'POST', path: `/ask?${query}`, json, timeoutMs: ASK_MS_MAX },
      testbed.signal,
    );
  };
}
