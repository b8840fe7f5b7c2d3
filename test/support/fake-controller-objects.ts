/** Builds objects and statuses as the StatefulSet controller, the kubelet and the volume controllers write them. */
import { podNameOf } from '../../src/model/member-names-and-urls.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { claimNameOf } from '../../src/resources/object-names.ts';
import type { FakeControllerObject } from './fake-controller-api.ts';
import type { CachedPod, CachedSet, Image } from './fake-controller-caches.ts';

/** A Pod that is bound to a node terminates gracefully. An unbound Pod would disappear as soon as it is deleted. */
const NODE = 'fake-node';

/** Builds the Pod of `ordinal` from the current template. */
export function buildFakePod(
  { metadata: owner, spec, revision }: CachedSet,
  ordinal: number,
): FakeControllerObject {
  const name = podNameOf(owner.name, ordinal);
  const { template, volumeClaimTemplates } = spec;
  const { volumes = [], ...podSpec } = template.spec as { volumes?: readonly object[] };
  const claims = volumeClaimTemplates.map(({ metadata }) => ({
    name: metadata.name,
    persistentVolumeClaim: { claimName: claimNameOf(owner.name, ordinal) },
  }));
  return {
    metadata: {
      ...template.metadata,
      name,
      namespace: owner.namespace,
      labels: {
        ...template.metadata.labels,
        'controller-revision-hash': revision,
        'statefulset.kubernetes.io/pod-name': name,
        'apps.kubernetes.io/pod-index': String(ordinal),
      },
      ownerReferences: [
        {
          apiVersion: 'apps/v1',
          kind: 'StatefulSet',
          name: owner.name,
          uid: owner.uid,
          controller: true,
          blockOwnerDeletion: true,
        },
      ],
    },
    spec: {
      ...podSpec,
      hostname: name,
      subdomain: spec['serviceName'],
      nodeName: NODE,
      volumes: [...volumes, ...claims],
    },
  } as FakeControllerObject;
}

/** Builds the PVC of `ordinal`. Returns undefined if the StatefulSet has no volumeClaimTemplates. */
export function buildFakeClaim(
  { metadata: owner, spec }: CachedSet,
  ordinal: number,
): FakeControllerObject | undefined {
  const [template] = spec.volumeClaimTemplates;
  if (template === undefined) {
    return undefined;
  }
  const labels = { [CLUSTER_LABEL]: owner.name, ...(template.metadata['labels'] as object) };
  const name = claimNameOf(owner.name, ordinal);
  const metadata = { ...template.metadata, name, namespace: owner.namespace, labels };
  return { metadata, spec: template.spec } as FakeControllerObject;
}

/** Builds the status that a kubelet reports for a started Pod. */
export function buildFakePodStatus(
  { containers }: Pick<CachedPod, 'containers'>,
  { address, isReady, imageMissing }: { address: string; isReady: boolean; imageMissing: boolean },
): object {
  const now = new Date().toISOString().replace(/\.\d+Z$/, 'Z');
  const condition = (type: string, holds: boolean): object => ({
    type,
    status: holds ? 'True' : 'False',
    lastTransitionTime: now,
  });
  const running = ({ name, image }: Image, ready: boolean): object => ({
    name,
    image,
    ready,
    imageID: image,
    restartCount: 0,
    started: true,
    state: { running: { startedAt: now } },
  });
  const missing = ({ name, image }: Image): object => ({
    name,
    image,
    ready: false,
    imageID: '',
    restartCount: 0,
    started: false,
    state: { waiting: { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` } }, // prose-check: allow
  });
  return {
    phase: imageMissing ? 'Pending' : 'Running',
    podIP: address,
    podIPs: [{ ip: address }],
    startTime: now,
    conditions: [
      condition('PodScheduled', true),
      condition('Initialized', true),
      condition('ContainersReady', isReady),
      condition('Ready', isReady),
    ],
    initContainerStatuses: containers.init.map((each) => running(each, true)),
    containerStatuses: containers.main.map((each) =>
      imageMissing && each.name === 'etcd' ? missing(each) : running(each, isReady || each.name !== 'etcd'),
    ),
  };
}
