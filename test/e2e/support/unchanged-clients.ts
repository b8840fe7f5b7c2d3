/** A writer, a watcher and a lease holder that keep the addresses and the credentials of a foreign etcd cluster. */

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { keysBelow, WriteCheck } from '../../../src/playground/demo/write-ledger.ts';
import { bareContainer, barePod } from './bare-pod.ts';
import type { ForeignEtcd } from './foreign-etcd.ts';
import { LEDGER_FILE, PROGRAM_PORT, programFiles } from './program-pod.ts';
import type { Testbed } from './testbed.ts';
import { gapText } from './writer.ts';

const POD = 'clients';
const PROGRAM = 'grpc-writer-program.ts';
/** Written after the writer has stopped. When the watcher reports this key, it has seen all writes. */
const LAST_KEY = '/w/last';
/** A container needs the ID of the lease before it starts, so the lease must outlast that start. */
const LEASE_SECONDS = 20;

export type Clients = {
  /** Runs etcdctl with the addresses and the credentials of the clients. */
  readonly etcdctl: (...args: string[]) => Promise<string>;
  /** Fails if a write was lost, an event was missed, or the lease has expired. Prints the longest write gap. */
  readonly finish: () => Promise<unknown>;
  /** Checks only the writes. etcdctl ends its watch and its lease if the Pods that it uses are killed in a row. */
  readonly finishWrites: () => Promise<unknown>;
};

/**
 * The Go client ends a watch or a keep-alive if its login fails during a reconnect, which a change of the leader causes.
 * Applications then continue after the last revision that they have seen, as these scripts do.
 */
const RESUMING = {
  lease: 'while true; do etcdctl --dial-timeout=10s lease keep-alive "$0"; sleep 0.5; done',
  watch: `next=$0
while true; do
  while read -r field _ value; do
    case $field in
      '"Key"') key=\${value:1:-1} ;;
      '"ModRevision"') echo "$key"; next=$((value + 1)) ;;
    esac
  done < <(etcdctl --dial-timeout=10s watch --prefix /w/ --rev="$next" --write-out=fields)
  sleep 0.5
done`,
};

/** The watcher and the lease holder are etcdctl, so they use the official Go client. With `hasBash`, they resume. */
export async function startClients(
  testbed: Testbed,
  source: Pick<ForeignEtcd, 'image' | 'rootAccess' | 'etcdctl'> & { readonly hasBash?: true },
  endpoints: readonly string[],
): Promise<Clients> {
  const { space, facts } = testbed;
  const { variables, volumes, volumeMounts } = source.rootAccess;
  const env = Object.entries({
    ...variables,
    ETCDCTL_ENDPOINTS: endpoints.join(),
    PORT: String(PROGRAM_PORT),
  }).map(([name, value]) => ({ name, value }));
  const container = (name: string, image: string, command: readonly string[]) => ({
    ...bareContainer(name, image, command),
    env,
    volumeMounts: [...volumeMounts, { name: 'program', mountPath: '/work' }],
  });
  const [, lease = ''] = (await source.etcdctl('lease', 'grant', String(LEASE_SECONDS))).split(' ');
  await source.etcdctl('del', '--prefix', '/w/');
  const { header } = JSON.parse(
    await source.etcdctl('put', '/leased', 'x', `--lease=${lease}`, '--write-out=json'),
  );
  const commands = commandsOf(lease, String(header.revision), source.hasBash);
  const pod = barePod(POD, {
    containers: [
      container('lease', source.image, commands.lease),
      // It waits for input, and so keeps running if the other clients end.
      { ...container('shell', source.image, commands.shell), stdin: true },
      container('watch', source.image, commands.watch),
      {
        ...container('write', facts.image, ['/usr/local/bin/node', `/work/${PROGRAM}`]),
        readinessProbe: {
          httpGet: { path: '/ready', port: PROGRAM_PORT },
          periodSeconds: 2,
          timeoutSeconds: 5,
        },
      },
    ],
    volumes: [...volumes, { name: 'program', configMap: { name: POD } }],
  });
  const program = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: POD },
    data: programFiles([PROGRAM, LEDGER_FILE]),
  };
  await space.kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [program, pod] }),
  });
  await space.view.until('the clients run', () => space.view.pod(POD)?.ready);
  const exec = ['exec', POD, '-c', 'shell', '--', 'etcdctl', '--command-timeout=30s', '--dial-timeout=30s'];
  const etcdctl = (...args: string[]) => space.kubectl.must([...exec, ...args]);
  return {
    etcdctl,
    finish: () => verify(testbed, etcdctl),
    finishWrites: () => verifyWrites(testbed, etcdctl),
  };
}

function commandsOf(lease: string, revision: string, hasBash = false) {
  // This timeout also limits the login and the first renewal, which wait until the NetworkPolicies admit the new Pod.
  const etcdctl = ['etcdctl', '--dial-timeout=20s'];
  return hasBash
    ? {
        shell: ['bash'],
        lease: ['bash', '-c', RESUMING.lease, lease],
        watch: ['bash', '-c', RESUMING.watch, revision],
      }
    : {
        shell: [...etcdctl, 'watch', '--interactive'],
        lease: [...etcdctl, 'lease', 'keep-alive', lease],
        watch: [...etcdctl, 'watch', '--prefix', '/w/', `--rev=${revision}`],
      };
}

function keysIn(text: string): string[] {
  return text.split('\n').filter((line) => line.startsWith('/w/'));
}

/** Returns the stored keys. */
async function verifyWrites(
  { space, access, signal, note }: Testbed,
  etcdctl: Clients['etcdctl'],
): Promise<readonly string[]> {
  const place = { namespace: space.namespace, pod: POD, port: PROGRAM_PORT };
  const answer = await access.askPod(place, { method: 'GET', path: '/stop', timeoutMs: 30_000 }, signal);
  assert.ok(answer.kind === 'answered', JSON.stringify(answer));
  const { acknowledged, gap } = JSON.parse(answer.body);
  note(`${acknowledged.length} writes; longest gap ${gapText(gap)}`);
  await etcdctl('put', LAST_KEY, 'x');
  // etcdctl prints each key on one line, and its value on the next.
  const output = await etcdctl('get', '--prefix', '/w/');
  const entries = [...output.matchAll(/^(\/w\/.*)\n(.*)/gm)].map(
    ([, key = '', value = '']) => [key, value] as const,
  );
  const check = new WriteCheck(keysBelow('/w')).recordStored(entries.filter(([key]) => key !== LAST_KEY));
  assert.deepEqual(check.lostOf(acknowledged), [], 'lost writes');
  assert.deepEqual(check.changed, [], 'changed values');
  return keysIn(output);
}

async function verify(testbed: Testbed, etcdctl: Clients['etcdctl']): Promise<void> {
  const { space, signal } = testbed;
  const stored = await verifyWrites(testbed, etcdctl);
  assert.match(await etcdctl('get', '/leased'), /^\/leased/, 'the lease is alive');
  let watched: string[];
  do {
    await delay(500, undefined, { signal });
    watched = keysIn(await space.kubectl.must(['logs', POD, '-c', 'watch']));
  } while (!watched.includes(LAST_KEY) && space.view.pod(POD)?.ready);
  // A write that timed out can be committed after a later one, so the order is not compared.
  assert.deepEqual(watched.toSorted(), stored, 'the watcher has seen each write exactly once');
}
