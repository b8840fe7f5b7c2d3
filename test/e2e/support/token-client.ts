/** A client that keeps its token, as clients of etcd's HTTP gateway do. */

import { bareContainer, barePod } from './bare-pod.ts';
import type { Testbed } from './testbed.ts';

const POD = 'token-client';
const NODE = '/usr/local/bin/node';
const POST = `const [url, body, authorization] = process.argv.slice(1);
fetch(url, { method: 'POST', body, headers: authorization ? { authorization } : {} }).then((r) => r.text()).then(console.log)`;

/** The hosts are names in the namespace of the test, such as `etcd-0.etcd-headless`. */
export async function startTokenClient({ space: { kubectl, view, namespace }, facts }: Testbed) {
  const idle = bareContainer('client', facts.image, [NODE, '-e', 'setInterval(() => {}, 60000)']);
  await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(barePod(POD, { containers: [idle] })) });
  await view.until('the token client runs', () => view.pod(POD)?.ready);
  const post = async (host: string, path: string, body: object, token = '') => {
    const url = `http://${host}.${namespace}.svc.cluster.local:2379/v3/${path}`;
    return JSON.parse(
      await kubectl.must(['exec', POD, '--', NODE, '-e', POST, url, JSON.stringify(body), token]),
    );
  };
  return {
    logIn: async (host: string, password: string): Promise<string> =>
      (await post(host, 'auth/authenticate', { name: 'root', password })).token,
    /** Returns `accepted`, or the error of etcd. */
    use: async (host: string, token: string): Promise<string> =>
      (await post(host, 'kv/put', { key: btoa('token') }, token)).message ?? 'accepted',
  };
}
