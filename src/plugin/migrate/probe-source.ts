/** Runs the temporary Pod of `migrate --plan`, and tests whether the Pods of the source can connect to it. */

import { randomBytes } from 'node:crypto';
import * as v from 'valibot';
import { EVENT } from '../../adapters/controller-runtime/events/build-event-object.ts';
import type { KubeMetadata, LiveObject, Pod } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import { NETWORK_POLICY } from '../../resources/kubernetes-resource-kinds.ts';
import { jobPodLabelsOf } from '../../resources/labels.ts';
import { jobPolicy } from '../../resources/network-policy.ts';
import { PORTS } from '../../resources/ports.ts';
import type { SourceCheckRequest, SourceCheckResult } from '../../resources/source-check-pod.ts';
import {
  SOURCE_CHECK_TASK,
  sourceCheckPod,
  sourceCheckResultSchema,
} from '../../resources/source-check-pod.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi, cleanUp, tryReadLog } from '../checked-api.ts';
import { runKubectl } from '../kubectl.ts';
import { PluginError } from '../plugin-error.ts';

type ProbedSource = SourceCheckResult & { readonly reachesPods: PlanCheck };

export type PlanCheck = {
  readonly about: string;
  /** Only `failed` prevents the migration. */
  readonly verdict: 'passed' | 'failed' | 'warning' | 'unchecked';
  readonly message: string;
};

type ProbeRequest = SourceCheckRequest & {
  readonly name: string;
  readonly needsPolicy: boolean;
  readonly sourcePods: readonly string[];
  readonly container: string;
};

/** Includes the time to pull the image. */
const RESULT_MS_MAX = 120_000;
const POLL_MS = 500;
const LOG_LINES = 500;
const EXEC_MS = 20_000;

export async function probeSource(context: CommandContext, request: ProbeRequest): Promise<ProbedSource> {
  const { namespace } = context;
  const name = nameEndingWith(request.name, `-check-${randomBytes(3).toString('hex')}`);
  const metadata: KubeMetadata = {
    name,
    namespace,
    labels: jobPodLabelsOf(request.name, name, SOURCE_CHECK_TASK),
  };
  const pod = await checkedApi(context).create(POD, sourceCheckPod(metadata, request));
  try {
    if (request.needsPolicy) {
      await allowTraffic(context, pod);
    }
    const { result, address } = await awaitResult(context, name);
    const url = `http://${urlHostOf(address)}:${PORTS.peer}`;
    return { ...result, reachesPods: await checkReverse(context, request, name, url) };
  } finally {
    await cleanUp(context, POD, pod.metadata);
  }
}

/** Creates a NetworkPolicy for the temporary Pod, which is deleted with that Pod. */
async function allowTraffic(context: CommandContext, pod: LiveObject<Pod>): Promise<void> {
  const { name, namespace, uid, labels = {} } = pod.metadata;
  const metadata = {
    name,
    namespace,
    labels,
    ownerReferences: [{ apiVersion: 'v1', kind: POD.kind, name, uid }],
  };
  const policy = jobPolicy(metadata, labels, ['sourceCheck'], { source: 'anywhere' });
  await checkedApi(context).create(NETWORK_POLICY, policy);
}

async function awaitResult(context: CommandContext, name: string) {
  const { namespace, signal } = context;
  const api = checkedApi(context);
  for (const endMs = performance.now() + RESULT_MS_MAX; ; await pause(POLL_MS, signal)) {
    const { phase, podIP, containerStatuses = [] } = (await api.find(POD, { namespace, name }))?.status ?? {};
    // An injected sidecar keeps the Pod running.
    const hasExited =
      phase === 'Failed' ||
      containerStatuses.some((each) => each.name === SOURCE_CHECK_TASK && each.state?.terminated);
    const lines = await readLog(context, name);
    const result = v.safeParse(sourceCheckResultSchema, lines.find((line) => 'result' in line)?.['result']);
    if (result.success && typeof podIP === 'string') {
      return { result: result.output, address: podIP };
    }

    const events =
      phase === 'Pending'
        ? await api.list(EVENT, { namespace, fieldSelector: `involvedObject.name=${name},type=Warning` })
        : [];
    // The kubelet retries a mount for as long as the Secret or its key is missing.
    const stuck = events.find((event) => /not found|non-existent/.test(String(event.message)));
    if (hasExited || stuck !== undefined || performance.now() > endMs) {
      const why =
        (stuck ?? events.at(-1))?.message ??
        lines.findLast((line) => 'msg' in line)?.['msg'] ??
        `the Pod is ${phase}`;
      const remedy =
        stuck === undefined ? '' : ' Name another Secret with --root-password-secret or --ca-secret.';
      throw new PluginError(
        'SOURCE_UNCHECKED',
        `the temporary Pod ${name} could not check the source: ${why}.${remedy}`,
      );
    }
  }
}

/** Any connection proves the route, so the etcdctl of each source Pod dials the temporary Pod. Its error is expected. */
async function checkReverse(
  context: CommandContext,
  { sourcePods, container }: ProbeRequest,
  name: string,
  url: string,
): Promise<PlanCheck> {
  const about = 'route to Pods';
  const later = 'The migration tests this route with the first learner, before any new member votes.';
  if (sourcePods.length === 0) {
    return {
      about,
      verdict: 'unchecked',
      message: `The members of the source must resolve the DNS names of Pods, and reach them on port ${PORTS.peer}. ${later}`,
    };
  }

  const countConnections = async (): Promise<number> =>
    (await readLog(context, name)).filter((line) => 'connectionFrom' in line).length;
  const etcdctl = [
    'etcdctl',
    `--endpoints=${url}`,
    '--dial-timeout=1s',
    '--command-timeout=1s',
    'endpoint',
    'status',
  ];

  for (const pod of sourcePods) {
    const before = await countConnections();
    const run = await runKubectl(context, ['exec', pod, '-c', container, '--', ...etcdctl], EXEC_MS);
    if ((await countConnections()) === before) {
      const output = run.kind === 'exited' ? (run.output.trim().split('\n')[0] ?? '') : run.kind;
      return run.kind === 'exited' && /deadline exceeded|refused|unreachable|no route/i.test(run.output)
        ? {
            about,
            verdict: 'failed',
            message: `${pod} cannot connect to a Pod on port ${PORTS.peer}. Allow that traffic in the NetworkPolicies of the source.`,
          }
        : { about, verdict: 'unchecked', message: `Could not run etcdctl in ${pod} (${output}). ${later}` };
    }
  }

  return {
    about,
    verdict: 'passed',
    message: `Every Pod of the source can connect to a new Pod on port ${PORTS.peer}.`,
  };
}

async function readLog(
  context: CommandContext,
  pod: string,
): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const log = await tryReadLog(context, pod, SOURCE_CHECK_TASK, LOG_LINES);
  return log
    .split('\n')
    .map(parseJson)
    .filter((line) => v.is(v.looseObject({}), line));
}
