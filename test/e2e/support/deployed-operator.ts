import * as v from 'valibot';
import type { Kubectl } from './kubectl.ts';
import type { OperatorControl } from './operator-control.ts';

const SCALED_SECONDS_MAX = 120;
const SELECTOR = 'app.kubernetes.io/component=operator';

/** The JSON pointer to the operator's arguments. */
const ARGS_PATH = '/spec/template/spec/containers/0/args';
const ARGS = ['-o', 'jsonpath={.spec.template.spec.containers[0].args}'];
const argsSchema = v.array(v.string());

const podsSchema = v.object({
  items: v.array(
    v.object({
      metadata: v.object({ name: v.string() }),
      status: v.object({
        containerStatuses: v.optional(
          v.array(
            v.object({
              restartCount: v.number(),
              lastState: v.optional(
                v.object({
                  terminated: v.optional(
                    v.object({ reason: v.optional(v.string(), ''), exitCode: v.number() }),
                  ),
                }),
                {},
              ),
            }),
          ),
          [],
        ),
      }),
    }),
  ),
});

/**
 * Controls the operator Deployment. All tests share that operator, so only tests that run alone may stop it. `kubectl`
 * must use the operator's namespace.
 */
export function deployedOperator(kubectl: Kubectl, deployment: string): OperatorControl {
  let earlier = '';
  let earlierCrash: string | undefined;
  let defaultArgs: readonly string[] | undefined;
  const findCrash = async (): Promise<string | undefined> => {
    const { items } = v.parse(
      podsSchema,
      JSON.parse(await kubectl.must(['get', 'pods', '-l', SELECTOR, '-o', 'json'])),
    );
    const restarted = items
      .flatMap(({ status }) => status.containerStatuses)
      .find((each) => each.restartCount > 0);
    if (restarted === undefined) {
      return earlierCrash;
    }
    const { reason = 'unknown reason', exitCode = '-' } = restarted.lastState.terminated ?? {};
    return `the container restarted ${restarted.restartCount} times; the last exit code was ${exitCode} (${reason})`;
  };
  const log = async (): Promise<string> => {
    const flags = ['-l', SELECTOR, '--tail=-1'];
    const before = await kubectl.run(['logs', ...flags, '--previous']);
    const { stdout } = await kubectl.run(['logs', ...flags]);
    return `${earlier}${before.code === 0 ? before.stdout : ''}${stdout}`;
  };
  const scale = (replicas: number): Promise<string> =>
    kubectl.must(['scale', `deployment/${deployment}`, `--replicas=${replicas}`]);
  const terminate = async (graceSeconds: number): Promise<void> => {
    earlier = await log();
    earlierCrash = await findCrash();
    await scale(0);
    const flags = [
      `--grace-period=${graceSeconds}`,
      '--ignore-not-found',
      `--timeout=${SCALED_SECONDS_MAX}s`,
    ];
    await kubectl.must(['delete', 'pods', '-l', SELECTOR, ...flags], {
      timeoutMs: SCALED_SECONDS_MAX * 1_500,
    });
  };
  const setFlags = async (flags: readonly string[]): Promise<void> => {
    defaultArgs ??= v.parse(
      argsSchema,
      JSON.parse(await kubectl.must(['get', `deployment/${deployment}`, ...ARGS])),
    );
    // If a flag is repeated, the last value applies.
    const patch = [{ op: 'replace', path: ARGS_PATH, value: [...defaultArgs, ...flags] }];
    await kubectl.must(['patch', `deployment/${deployment}`, '--type=json', '-p', JSON.stringify(patch)]);
  };
  const start = async (flags: readonly string[] = []): Promise<void> => {
    await setFlags(flags);
    await scale(1);
    const wait = [`--timeout=${SCALED_SECONDS_MAX}s`];
    await kubectl.must(['rollout', 'status', `deployment/${deployment}`, ...wait], {
      timeoutMs: SCALED_SECONDS_MAX * 1_500,
    });
  };
  return {
    start,
    moveOffNodes: async (...nodes) => {
      await kubectl.must(['cordon', ...nodes]);
      try {
        await terminate(30);
        await start();
      } finally {
        await kubectl.must(['uncordon', ...nodes]);
      }
    },
    stop: () => terminate(30),
    // This is the shortest grace period with which the kubelet stops the container before the Pod object is removed.
    kill: () => terminate(1),
    log,
    findCrash,
  };
}
