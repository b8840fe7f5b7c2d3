/** Runs the temporary Pod of `migrate --plan`, and tests whether the Pods of the source can connect to it. */

import { randomBytes } from 'node:crypto';
import * as v from 'valibot';
import { EVENT } from '../../adapters/controller-runtime/events/build-event-object.ts';
import { readPodLog } from '../../adapters/kube/pod-log.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import { jobPodLabelsOf } from '../../resources/labels.ts';
import { PORTS } from '../../resources/ports.ts';
import type { SourceCheckResult, SourceConnection } from '../../resources/source-check-pod.ts';
import {
  SOURCE_CHECK_TASK,
  sourceCheckPod,
  sourceCheckResultSchema,
} from '../../resources/source-check-pod.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { checkedApi } from '../checked-api.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { runKubectl } from '../kubectl.ts';
import { CtlError } from '../plugin-error.ts';

type ProbedSource = SourceCheckResult & { readonly reachesPods: PlanCheck };

export type PlanCheck = {
  readonly about: string;
  /** Only `failed` prevents the migration. */
  readonly verdict: 'passed' | 'failed' | 'warning' | 'unchecked';
  readonly message: string;
};

type ProbeRequest = {
  readonly name: string;
  readonly image: string;
  readonly connection: SourceConnection;
  readonly sourcePods: readonly string[];
  readonly container: string;
};

/** Includes the time to pull the image. */
const RESULT_MS_MAX = 120_000;
const POLL_MS = 500;
const LOG_LINES = 500;
const EXEC_MS = 20_000;

export async function probeSource(
  access: Access,
  request: ProbeRequest,
  signal: AbortSignal,
): Promise<ProbedSource> {
  const { namespace } = access;
  const name = nameEndingWith(request.name, `-check-${randomBytes(3).toString('hex')}`);
  const metadata = { name, namespace, labels: jobPodLabelsOf(request.name, name, SOURCE_CHECK_TASK) };
  const pod = await checkedApi(access, signal).create(
    POD,
    sourceCheckPod(metadata, request.image, request.connection),
  );
  const readLog = async (): Promise<readonly Readonly<Record<string, unknown>>[]> => {
    const log = await readPodLog(
      access.transport,
      { namespace, pod: name, container: SOURCE_CHECK_TASK, lines: LOG_LINES },
      signal,
    );
    return log.kind === 'done' ? log.value.split('\n').map((line) => Object(parseJson(line))) : [];
  };
  try {
    const { result, address } = await awaitResult(access, name, readLog, signal);
    const countConnections = async (): Promise<number> =>
      (await readLog()).filter((line) => 'connectionFrom' in line).length;
    return {
      ...result,
      reachesPods: await checkReverse(
        access,
        request,
        `http://${urlHostOf(address)}:${PORTS.peer}`,
        countConnections,
        signal,
      ),
    };
  } finally {
    // The Pod is also deleted after Ctrl-C.
    await access.api.remove(
      POD,
      { namespace, name },
      { uid: pod.metadata.uid },
      AbortSignal.timeout(EXEC_MS),
    );
  }
}

async function awaitResult(
  access: Access,
  name: string,
  readLog: () => Promise<readonly Readonly<Record<string, unknown>>[]>,
  signal: AbortSignal,
) {
  const { namespace } = access;
  const api = checkedApi(access, signal);
  for (const endMs = performance.now() + RESULT_MS_MAX; ; await pause(POLL_MS, signal)) {
    const { phase, podIP } = Object((await api.find(POD, { namespace, name }))?.['status']);
    const lines = await readLog();
    const result = v.safeParse(sourceCheckResultSchema, lines.find((line) => 'result' in line)?.['result']);
    if (result.success && typeof podIP === 'string') {
      return { result: result.output, address: podIP };
    }
    const events =
      phase === 'Pending'
        ? await api.list(EVENT, { namespace, fieldSelector: `involvedObject.name=${name},type=Warning` })
        : [];
    // The kubelet retries a mount for as long as the Secret or its key is missing.
    const stuck = events.find((event) => /not found|non-existent/.test(String(event['message'])));
    if (phase === 'Failed' || stuck !== undefined || performance.now() > endMs) {
      const why =
        (stuck ?? events.at(-1))?.['message'] ??
        lines.findLast((line) => 'msg' in line)?.['msg'] ??
        `the Pod is ${phase}`;
      const remedy =
        stuck === undefined ? '' : ' Name another Secret with --root-password-secret or --ca-secret.';
      throw new CtlError(
        'SOURCE_UNCHECKED',
        `the temporary Pod ${name} could not check the source: ${why}.${remedy}`,
      );
    }
  }
}

/** Any connection proves the route, so the etcdctl of each source Pod dials the temporary Pod. Its error is expected. */
async function checkReverse(
  access: Access,
  { sourcePods, container }: ProbeRequest,
  url: string,
  countConnections: () => Promise<number>,
  signal: AbortSignal,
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
    const run = await runKubectl(access, ['exec', pod, '-c', container, '--', ...etcdctl], EXEC_MS, signal);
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
