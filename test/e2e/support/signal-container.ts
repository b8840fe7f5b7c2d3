/** Sends a signal to a container's process from a privileged Pod on its node, so that the container gets no warning. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';

import * as v from 'valibot';
import { bareContainer, barePod } from './bare-pod.ts';
import { openNamespaceView } from './namespace-view.ts';
import type { ContainerView } from './pod-view.ts';
import type { TestCluster } from './test-cluster.ts';

export type SentSignal = {
  /** The time at which the signal was sent, in RFC 3339 format. */
  readonly at: string;
};

const reportSchema = v.object({ pid: v.number(), at: v.string() });

/** Sends `signal` to the main process of `container` in `pod`. Resolves once the signal was sent. */
export async function signalContainer(
  { testbed, space }: Pick<TestCluster, 'testbed' | 'space'>,
  pod: string,
  container: string,
  signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT' = 'SIGKILL',
): Promise<SentSignal> {
  const target = space.view.pod(pod);
  const { id } = containerOf(target?.containers ?? [], pod, container);
  const program = readFileSync(new URL('./signal-program.ts', import.meta.url), 'utf8');
  const name = `signal-${randomBytes(3).toString('hex')}`;
  const sender = barePod(name, {
    nodeName: target?.node,
    hostPID: true,
    tolerations: [{ operator: 'Exists' }],
    securityContext: { runAsUser: 0 },
    containers: [
      {
        ...bareContainer('signal', testbed.facts.image, [
          '/usr/local/bin/node',
          '--input-type=module-typescript',
          '--eval',
          program,
        ]),
        env: [
          { name: 'CONTAINER_ID', value: id },
          { name: 'SIGNAL', value: signal },
        ],
        securityContext: { privileged: true },
      },
    ],
  });
  const closing = new AbortController();
  const following = AbortSignal.any([closing.signal, testbed.signal]);
  try {
    const view = await openNamespaceView(testbed.access.reader, testbed.backstage, following);
    await testbed.kubectl.must(['create', '-n', testbed.backstage, '-f', '-'], {
      input: JSON.stringify(sender),
    });
    const ended = await view.until(`${signal} was sent to ${container} of ${pod}`, () =>
      view.pod(name)?.containers.find(({ state }) => state === 'terminated'),
    );
    return v.parse(reportSchema, JSON.parse(ended.terminationMessage));
  } finally {
    closing.abort();
  }
}

function containerOf(containers: readonly ContainerView[], pod: string, name: string): ContainerView {
  const found = containers.find((container) => container.name === name);
  if (found === undefined || found.state !== 'running') {
    throw new Error(`cannot signal container ${name} of ${pod}: its state is ${found?.state ?? 'unknown'}`);
  }
  return found;
}
