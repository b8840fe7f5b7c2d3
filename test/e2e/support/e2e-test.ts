/**
 * Runs a test on a real Kubernetes cluster, with its own namespaces and an operator. Saves artifacts if the test fails.
 */
import { randomBytes } from 'node:crypto';
import { appendFileSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { RUN_LABEL, TEST_PREFIX } from '../../../scripts/e2e/clear-namespaces.ts';
import type { E2eRunInfo } from '../../../scripts/e2e/run-info.ts';
import { STRICT_LABEL, strictObjects } from '../../../scripts/e2e/strict-namespace.ts';
import { errorText } from '../../../src/runtime/error-text.ts';
import { certificatesBinding } from './certificates-binding.ts';
import { openClusterAccess } from './cluster-access.ts';
import { deployedOperator } from './deployed-operator.ts';
import { followLogs } from './follow-logs.ts';
import { hostOperator } from './host-operator.ts';
import { createKubectl } from './kubectl.ts';
import { openNamespaceView } from './namespace-view.ts';
import type { OperatorControl } from './operator-control.ts';
import { readRunFacts } from './run-facts.ts';
import { saveArtifacts } from './save-artifacts.ts';
import { slugOf } from './slug.ts';
import type { Testbed, TestNamespace } from './testbed.ts';

export type E2eOptions = {
  /** The time limit of the test on a busy machine. */
  readonly minutes: number;
  /** The number of namespaces that the test needs. Defaults to 1. */
  readonly namespaces?: number;
  /** If set, the namespaces have no default-deny policy, no quota and no webhook, for this reason. */
  readonly lenient?: string;
  /** If set, the test is skipped for this reason. */
  readonly skip?: string | undefined;
};

/** Extra time for the cleanup, so that the test runner never interrupts it. */
const CLEAN_UP_MINUTES = 8;
/** Pods terminate within their grace period of 60 s, and the operator then removes its finalizer immediately. */
const DELETED_SECONDS_MAX = 150;

/** The deletion timeout for the clusters of a failed test, in which the operator itself may be broken. */
const STUCK_SECONDS = 40;

/** Registers a test. `body` receives its own testbed. */
export function e2eTest(title: string, options: E2eOptions, body: (testbed: Testbed) => Promise<void>): void {
  const timeout = (options.minutes + CLEAN_UP_MINUTES) * 60_000;
  const skip = options.skip ?? false;
  test(title, { timeout, skip }, (t) => runOnTestbed(t, title, options, body));
}

async function runOnTestbed(
  t: TestContext,
  title: string,
  { minutes, namespaces = 1, lenient }: E2eOptions,
  body: (testbed: Testbed) => Promise<void>,
): Promise<void> {
  const facts = readRunFacts();
  const name = `${TEST_PREFIX}${slugOf(title)}-${randomBytes(2).toString('hex')}`;
  const folder = join(facts.artefacts, name);
  mkdirSync(folder, { recursive: true });
  const closing = new AbortController();
  const signal = AbortSignal.any([AbortSignal.timeout(minutes * 60_000), t.signal]);
  const access = await openClusterAccess();
  const names = Array.from({ length: namespaces }, (_, index) =>
    index === 0 ? name : `${name}-${index + 1}`,
  );
  const operator = operatorFor(facts, names, folder, closing.signal);
  let testbed: Testbed | undefined;
  try {
    testbed = await openTestbed({
      t,
      title,
      facts,
      names,
      // No NetworkPolicy can select an operator that runs on this machine.
      isStrict: lenient === undefined && facts.deployment !== undefined,
      folder,
      access,
      operator,
      signal,
      closing: closing.signal,
    });
    await body(testbed);
    await removeClusters(testbed);
    rmSync(folder, { recursive: true, force: true });
  } catch (error) {
    if (testbed !== undefined) {
      await saveArtifacts(testbed).catch((why: unknown) => t.diagnostic(`artefacts: ${errorText(why)}`));
    }
    t.diagnostic(`artifacts are in ${folder}`);
    throw error;
  } finally {
    await removeNamespaces(facts, names, closing.signal);
    if (facts.deployment === undefined) {
      await operator.stop();
    }
    closing.abort();
    await access.close();
  }
}

type TestbedParts = Pick<
  Testbed,
  't' | 'facts' | 'isStrict' | 'folder' | 'access' | 'operator' | 'signal'
> & {
  readonly title: string;
  readonly names: readonly string[];
  readonly closing: AbortSignal;
};

async function openTestbed(parts: TestbedParts): Promise<Testbed> {
  const { t, title, facts, isStrict, names, folder, access, operator, signal, closing } = parts;
  const kubectl = createKubectl(facts.kubectl, undefined, signal);
  const backstage = `${names[0]}-backstage`;
  await kubectl.must(['create', '-f', '-'], { input: namespaceList(parts, backstage) });
  await operator.start();
  const following = AbortSignal.any([closing, signal]);
  const spaces = await Promise.all(
    names.map(async (namespace): Promise<TestNamespace> => {
      const view = await openNamespaceView(access.reader, namespace, following);
      const logs = followLogs({ access, view, folder: join(folder, namespace, 'logs'), signal: following });
      return { namespace, kubectl: createKubectl(facts.kubectl, namespace, signal), view, logs };
    }),
  );
  const [space] = spaces;
  if (space === undefined) {
    throw new Error('a test needs a namespace');
  }
  const startedMs = performance.now();
  const note = (line: string): void => {
    t.diagnostic(line);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    appendFileSync(join(facts.artefacts, 'notes.log'), `${title} [${seconds} s]: ${line}\n`);
  };
  return { t, facts, isStrict, backstage, space, spaces, kubectl, access, operator, signal, folder, note };
}

function operatorFor(
  { deployment, program, image, kubectl }: E2eRunInfo,
  namespaces: readonly string[],
  folder: string,
  signal: AbortSignal,
): OperatorControl {
  return deployment === undefined
    ? hostOperator({ program, image, namespaces, logFile: join(folder, 'operator.log') })
    : deployedOperator(createKubectl(kubectl, deployment.namespace, signal), deployment.name);
}

function namespaceList(
  { facts: { run, deployment }, names, isStrict }: TestbedParts,
  backstage: string,
): string {
  const namespace = (name: string, level: 'restricted' | 'privileged'): unknown => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: {
      name,
      labels: {
        [RUN_LABEL]: run,
        [STRICT_LABEL]: String(isStrict && name !== backstage),
        'pod-security.kubernetes.io/enforce': level,
      },
    },
  });
  const items = [
    ...names.map((name) => namespace(name, 'restricted')),
    ...(isStrict ? names.flatMap(strictObjects) : []),
    namespace(backstage, 'privileged'),
    ...(deployment === undefined ? [] : names.map((name) => certificatesBinding(name, deployment))),
  ];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

/** Deletes the clusters at the end of a successful test, and fails if the deletion does not complete. */
async function removeClusters({ facts, spaces, note }: Testbed): Promise<void> {
  if (facts.keep) {
    return;
  }
  const startedMs = performance.now();
  for (const { kubectl, view } of spaces) {
    if (view.clusters().length > 0) {
      const flags = ['--all', `--timeout=${DELETED_SECONDS_MAX}s`];
      await kubectl.must(['delete', 'etcdclusters', ...flags], { timeoutMs: DELETED_SECONDS_MAX * 1_500 });
      note(`deleted in ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
    }
  }
}

/**
 * Starts the deletion of the namespaces. The end of the whole run removes stuck finalizers and waits for the
 * namespaces.
 */
async function removeNamespaces(
  facts: E2eRunInfo,
  names: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  if (!facts.keep) {
    const kubectl = createKubectl(facts.kubectl, undefined, signal);
    for (const name of names) {
      const flags = ['--all', '--ignore-not-found', `--timeout=${STUCK_SECONDS}s`];
      await kubectl.run(['delete', 'etcdclusters', '-n', name, ...flags], {
        timeoutMs: STUCK_SECONDS * 1_500,
      });
    }
    const all = names.flatMap((name) => [name, `${name}-backstage`]);
    await kubectl.run(['delete', 'namespaces', '--ignore-not-found', '--wait=false', ...all]);
  }
}
