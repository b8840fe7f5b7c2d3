import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { loadRenewedCa } from '../../../src/agent/chart/load-renewed-ca.ts';
import { peerUrlOf, podNameOf } from '../../../src/model/member-names-and-urls.ts';
import { NAMES } from '../../support/member-view-fixture.ts';

/** A member has loaded the renewed CA, has only mounted it, has not received it yet, or is down. */
const STATES = ['loaded', 'mounted', 'old', 'down'] as const;
type State = (typeof STATES)[number];
type Options = {
  readonly rejectsPeers?: boolean;
  readonly isRollingOut?: boolean;
  readonly isEphemeral?: boolean;
  /** The Pod whose etcd serves, which the kubelet has not noticed yet. */
  readonly unready?: string;
};

const certificatesIn = (state: State | undefined) =>
  Object([
    { authorities: state === 'old' ? 'old' : 'new', loadedAuthorities: state === 'loaded' ? 'new' : 'old' },
  ]);

/** Runs the agents of all members at the same time, and returns what they stop. */
async function stoppedIn(states: readonly State[], options: Options = {}): Promise<readonly string[]> {
  const stopped: string[] = [];
  const members = Object(states.map((_, ordinal) => ({ peerUrl: peerUrlOf(NAMES, ordinal) })));
  const objectOf = (kind: string, name: string) =>
    kind === 'Pod'
      ? {
          metadata: { name, uid: name, labels: { 'controller-revision-hash': 'one' } },
          status: { containerStatuses: [{ name: 'etcd', ready: name !== options.unready }] },
        }
      : {
          metadata: { name, uid: name },
          spec: { replicas: states.length },
          status: { updateRevision: options.isRollingOut ? 'two' : 'one' },
        };

  const run = (ordinal: number) => {
    const name = podNameOf(NAMES.cluster, ordinal);
    return loadRenewedCa(
      {
        names: NAMES,
        podUid: name,
        api: {
          read: async ({ kind }, place) => ({ kind: 'done', value: Object(objectOf(kind, place.name)) }),
          remove: async (_, pod) => Object({ kind: 'done', value: stopped.push(`Pod ${pod.name.at(-1)}`) }),
        },
        stopEtcd: options.isEphemeral ? async () => void stopped.push(`etcd ${ordinal}`) : undefined,
        certificatesOf: async (pod) =>
          certificatesIn(states[pod.ordinal] === 'down' ? 'loaded' : states[pod.ordinal]),
        serves: async (pod) => states[pod.ordinal] !== 'down',
        links: async () => undefined,
        rejectsPeers: async () => options.rejectsPeers === true,
      },
      { name, ordinal, members, certificates: certificatesIn(states[ordinal]) },
      new AbortController().signal,
    );
  };
  await Promise.all(states.map((state, ordinal) => state !== 'down' && run(ordinal)));
  return stopped.toSorted();
}

describe('after a renewal of the CA', () => {
  const situations = STATES.flatMap((a) => STATES.flatMap((b) => STATES.map((c) => [a, b, c])));

  for (const states of situations) {
    const isSafe = states.every((state) => state === 'loaded' || state === 'mounted');
    const next = isSafe ? states.lastIndexOf('mounted') : -1;
    it(`the members ${states.join(', ')} restart ${next < 0 ? 'no member' : `only member ${next}`}`, async () => {
      assert.deepEqual(await stoppedIn(states), next < 0 ? [] : [`Pod ${next}`]);
    });
  }

  it('a member keeps its Pod while no member has served with the current template', async () => {
    assert.deepEqual(await stoppedIn(['mounted', 'mounted', 'mounted'], { isRollingOut: true }), []);
  });

  it('a member waits until the Service has the member that has restarted', async () => {
    const unready = podNameOf(NAMES.cluster, 2);
    assert.deepEqual(await stoppedIn(['mounted', 'mounted', 'loaded'], { unready }), []);
  });

  it('a member without a PVC restarts only etcd', async () => {
    assert.deepEqual(await stoppedIn(['mounted'], { isEphemeral: true }), ['etcd 0']);
  });

  it('members that already reject their peers do not wait', async () => {
    assert.deepEqual(await stoppedIn(['mounted', 'down', 'mounted'], { rejectsPeers: true }), [
      'Pod 0',
      'Pod 2',
    ]);
  });
});
