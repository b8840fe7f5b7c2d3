/**
 * Makes the DNS names of a source lead to the new members. The objects are static, so they need no operator, and they
 * are written with the user's permissions, so that an EtcdCluster cannot be used to take over another Service.
 */

import { isDeepStrictEqual } from 'node:util';
import type {
  EndpointSlice,
  LiveObject,
  OwnerReference,
  Service,
  ServicePort,
  ServiceSpec,
} from '../../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { MigrationStatus } from '../../api/types/migration.ts';
import { podNameOf } from '../../model/member-names-and-urls.ts';
import { podOfPeerUrl } from '../../model/migration/source-members.ts';
import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../../resources/claim-template.ts';
import { SERVICE } from '../../resources/kubernetes-resource-kinds.ts';
import { selectorLabelsOf } from '../../resources/labels.ts';
import { ownerReferenceOf } from '../../resources/object-metadata.ts';
import { PORTS } from '../../resources/ports.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { CheckedApi } from '../checked-api.ts';
import { PluginError } from '../plugin-error.ts';

export type OldNames = { readonly services: readonly string[]; readonly keepsPodNames: boolean };

const ENDPOINT_SLICE: ResourceType<EndpointSlice> = {
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  plural: 'endpointslices',
};
const CLIENT_PORT: ServicePort = { name: 'client', port: PORTS.client, protocol: 'TCP' };
/** The fields of a Service before it was redirected, as JSON. */
const ORIGINAL_SPEC_ANNOTATION = 'etcd.etcd.io/original-spec';
/** Asks Helm and Argo CD not to delete the Service when it is removed from their manifests. */
const KEEP = { 'helm.sh/resource-policy': 'keep', ...ARGO_CD_NO_PRUNE_ANNOTATIONS };

/** @throws PluginError if the names cannot be redirected. Call it before the cutover is confirmed. */
export function checkOldNames(
  namespace: string,
  { sourceMembers = [] }: MigrationStatus,
  { services, keepsPodNames }: OldNames,
): void {
  const pods = sourceMembers.map(({ peerURL }) => podOfPeerUrl(peerURL, namespace));
  const headless = services.find((service) =>
    pods.some((pod) => pod?.service === service && pod.namespace === namespace),
  );
  if (headless !== undefined) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `the members of the source find each other through Service ${headless}, so it cannot be redirected at once. Use --pod-names, which also redirects the name of that Service.`,
    );
  }
  if (keepsPodNames && pods.some((pod) => pod?.namespace !== namespace)) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `--pod-names needs a source whose members are Pods in namespace ${namespace}, with peer URLs of the form POD.SERVICE.NAMESPACE.svc. Change the addresses in your clients instead.`,
    );
  }
}

/** Changes the selector of each Service, which keeps its cluster IP. Creates a Service that no longer exists. */
export async function redirectServices(
  api: CheckedApi,
  { metadata: { name: cluster, namespace = '' } }: EtcdCluster,
  services: readonly string[],
): Promise<void> {
  const selector = selectorLabelsOf(cluster);
  for (const name of services) {
    const old = await api.find(SERVICE, { namespace, name });
    if (old === undefined) {
      await api.create(SERVICE, { metadata: { name, namespace }, spec: { selector, ports: [CLIENT_PORT] } });
    } else {
      const { ports, ...spec } = old.spec ?? {};
      // A named target port would refer to the containers of the source.
      const redirected = ports?.map(
        (port): ServicePort =>
          isClientPort(port) || ports.length === 1 ? { ...port, targetPort: PORTS.client } : port,
      );

      const { selector: before, publishNotReadyAddresses = false } = spec;
      // A repeated redirect keeps the annotation that it finds.
      const original = {
        [ORIGINAL_SPEC_ANNOTATION]: JSON.stringify({
          selector: before,
          ports,
          publishNotReadyAddresses,
        } satisfies ServiceSpec),
      };
      const { metadata } = detached(old);
      await api.update(SERVICE, {
        ...old,
        metadata: { ...metadata, annotations: { ...original, ...metadata.annotations } },
        spec: { ...spec, selector, ports: redirected ?? [CLIENT_PORT], publishNotReadyAddresses: false },
      });
    }
    process.stderr.write(`Service ${name} now leads to the members of ${cluster}.\n`);
  }
}

/** Points the Services that a cutover has redirected to this cluster at the source again. */
export async function returnServices(
  api: CheckedApi,
  { metadata: { name, namespace = '' } }: EtcdCluster,
): Promise<void> {
  for (const service of await api.list(SERVICE, { namespace })) {
    const { [ORIGINAL_SPEC_ANNOTATION]: original, ...annotations } = service.metadata.annotations ?? {};
    const spec = service.spec ?? {};
    if (original !== undefined && isDeepStrictEqual(spec.selector, selectorLabelsOf(name))) {
      // The API server validates these fields in the update.
      const { selector, ports, publishNotReadyAddresses } = (parseJson(original) ?? {}) as ServiceSpec;
      await api.update(SERVICE, {
        ...service,
        metadata: { ...service.metadata, annotations },
        spec: { ...spec, selector, ports, publishNotReadyAddresses },
      });
      process.stderr.write(`Service ${service.metadata.name} leads to the source again.\n`);
    }
  }
}

function isClientPort({ port, targetPort, name }: ServicePort): boolean {
  return [port, targetPort].includes(PORTS.client) || String(name).includes('client');
}

/**
 * Publishes the Pod name of each removed source member under the old headless Service. Each name resolves to the cluster
 * IP of a Service for one new member, which stays valid when that member's Pod is replaced. Returns whether there are any.
 */
export async function redirectPodNames(
  api: CheckedApi,
  { metadata }: EtcdCluster,
  { sourceMembers = [] }: MigrationStatus,
): Promise<boolean> {
  const { name: cluster, namespace = '', uid = '' } = metadata;
  const ownerReferences: readonly OwnerReference[] = [
    { ...ownerReferenceOf(cluster, uid), controller: false, blockOwnerDeletion: false },
  ];
  const sorted = sourceMembers.toSorted((a, b) => (a.peerURL < b.peerURL ? -1 : 1));

  for (const [ordinal, { peerURL, removed }] of sorted.entries()) {
    const old = podOfPeerUrl(peerURL, namespace);
    if (!removed || old === undefined) {
      continue;
    }

    const name = `${cluster}-member-${ordinal}`;
    const selector = {
      ...selectorLabelsOf(cluster),
      'statefulset.kubernetes.io/pod-name': podNameOf(cluster, ordinal),
    };
    const service = await api.apply(SERVICE, {
      metadata: { name, namespace, ownerReferences },
      spec: { selector, ports: [CLIENT_PORT] },
    });

    const address = String(service.spec?.clusterIP);
    await keepHeadlessService(api, namespace, old.service);
    await api.apply(ENDPOINT_SLICE, {
      metadata: {
        name,
        namespace,
        ownerReferences,
        labels: {
          'kubernetes.io/service-name': old.service,
          'endpointslice.kubernetes.io/managed-by': 'kubectl-etcd',
        },
      },
      addressType: address.includes(':') ? 'IPv6' : 'IPv4',
      ports: [CLIENT_PORT],
      endpoints: [{ hostname: old.pod, addresses: [address], conditions: { ready: true } }],
    });
  }

  return sourceMembers.some(({ removed }) => removed);
}

/** Creates the old Services again after the migration, for example because `helm uninstall` has deleted them. */
export async function restoreOldNames(api: CheckedApi, cluster: EtcdCluster, names: OldNames): Promise<void> {
  const { name, namespace = '' } = cluster.metadata;
  const slice = await api.find(ENDPOINT_SLICE, { namespace, name: `${name}-member-0` });
  const headless = slice?.metadata.labels?.['kubernetes.io/service-name'];
  if (names.keepsPodNames && headless === undefined) {
    throw new PluginError(
      'MIGRATION_MISSING',
      `the Pod names of the source are no longer known, because the cutover of ${name} did not use --pod-names. Change the addresses in your clients instead.`,
    );
  }
  if (headless !== undefined && names.services.includes(headless)) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `Service ${headless} holds the Pod names of the source. Use --pod-names.`,
    );
  }
  await redirectServices(api, cluster, names.services);
  if (names.keepsPodNames && headless !== undefined) {
    await keepHeadlessService(api, namespace, headless);
    process.stderr.write(`The Pod names under Service ${headless} lead to the members of ${name}.\n`);
  }
}

async function keepHeadlessService(api: CheckedApi, namespace: string, name: string): Promise<void> {
  const old = await api.find(SERVICE, { namespace, name });
  await (old === undefined
    ? api.create(SERVICE, {
        metadata: { name, namespace },
        spec: { clusterIP: 'None', ports: [CLIENT_PORT] },
      })
    : api.update(SERVICE, detached(old)));
}

/** Returns the Service without its owners, so that it outlives the source. */
function detached(service: LiveObject<Service>): LiveObject<Service> {
  const { ownerReferences: _owners, ...metadata } = service.metadata;
  return { ...service, metadata: { ...metadata, annotations: { ...metadata.annotations, ...KEEP } } };
}
