import * as v from 'valibot';
import { INJECTED, MIRROR } from '../../../scripts/kube/mutate-pod.ts';

/** One container of a Pod, init containers included. */
export type ContainerView = {
  readonly name: string;
  /** Whether it is an init container, as native sidecars are. */
  readonly init: boolean;
  /** The container ID without the runtime's scheme. Empty if the container has not started. */
  readonly id: string;
  readonly image: string;
  readonly restarts: number;
  readonly ready: boolean;
  readonly state: 'running' | 'waiting' | 'terminated' | 'none';
  /** The reason of the waiting or terminated state, such as `ErrImagePull`. */
  readonly reason: string;
  /** The termination message, if the container has terminated. */
  readonly terminationMessage: string;
};

/** The fields of a Pod that the tests use. */
export type PodView = {
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly ip?: string | undefined;
  readonly phase: string;
  readonly ready: boolean;
  readonly deleting: boolean;
  /** The revision of the Pod template. */
  readonly revision: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly createdAt: string;
  readonly containers: readonly ContainerView[];
};

const optionalText = v.optional(v.nullable(v.string()), '');
const containerSchema = v.object({
  name: v.string(),
  containerID: optionalText,
  image: optionalText,
  restartCount: v.optional(v.number(), 0),
  ready: v.optional(v.boolean(), false),
  state: v.optional(
    v.object({
      running: v.optional(v.looseObject({})),
      waiting: v.optional(v.object({ reason: optionalText })),
      terminated: v.optional(v.object({ reason: optionalText, message: optionalText })),
    }),
    {},
  ),
});
const podSchema = v.object({
  metadata: v.object({
    name: v.string(),
    uid: v.string(),
    creationTimestamp: optionalText,
    deletionTimestamp: v.optional(v.string()),
    labels: v.optional(v.record(v.string(), v.string()), {}),
  }),
  spec: v.optional(v.object({ nodeName: optionalText }), {}),
  status: v.optional(
    v.object({
      phase: optionalText,
      podIP: optionalText,
      conditions: v.optional(v.array(v.object({ type: v.string(), status: v.string() })), []),
      initContainerStatuses: v.optional(v.array(containerSchema), []),
      containerStatuses: v.optional(v.array(containerSchema), []),
    }),
    {},
  ),
});

const REVISION = 'controller-revision-hash';

/** Converts a Pod object. @throws ValiError if the object is not a Pod */
export function podView(object: unknown): PodView {
  const { metadata, spec, status } = v.parse(podSchema, object);
  const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  return {
    name: metadata.name,
    uid: metadata.uid,
    node: spec.nodeName ?? '',
    ...(status.podIP && { ip: status.podIP }),
    phase: status.phase ?? '',
    ready: conditions.some((each) => each.type === 'Ready' && each.status === 'True'),
    deleting: metadata.deletionTimestamp !== undefined,
    revision: metadata.labels[REVISION] ?? '',
    labels: metadata.labels,
    createdAt: metadata.creationTimestamp ?? '',
    containers: [
      ...initContainerStatuses.map((each) => containerView(each, true)),
      ...containerStatuses.map((each) => containerView(each, false)),
    ].filter(({ name }) => !name.startsWith(INJECTED)),
  };
}

function containerView(container: v.InferOutput<typeof containerSchema>, init: boolean): ContainerView {
  const { name, state, restartCount, ready } = container;
  const kind =
    state.running !== undefined
      ? 'running'
      : state.waiting !== undefined
        ? 'waiting'
        : state.terminated !== undefined
          ? 'terminated'
          : 'none';
  return {
    name,
    init,
    id: (container.containerID ?? '').replace(/^[a-z-]+:\/\//, ''),
    image: (container.image ?? '').replace(MIRROR, ''),
    restarts: restartCount,
    ready,
    state: kind,
    reason: state.waiting?.reason ?? state.terminated?.reason ?? '',
    terminationMessage: state.terminated?.message ?? '',
  };
}
