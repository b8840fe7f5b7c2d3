/**
 * Generates clusters in any state that a reconcile may find, along with a cluster of the same name in another
 * namespace.
 */

import type { KubeMetadata } from '../../src/adapters/kube/kubernetes-models.ts';
import { POD, type ResourceType } from '../../src/adapters/kube/resource-type.ts';
import { ADOPT_ANNOTATION, DISCARD_ANNOTATION } from '../../src/api/annotations.ts';
import { type FormationRecord, formatFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { podNameOf } from '../../src/model/member-names-and-urls.ts';
import type { ObjectCaches } from '../../src/operator/cluster/observe/kubernetes-object-caches.ts';
import { toCachedPart } from '../../src/operator/cluster/observe/kubernetes-object-caches.ts';
import { FINALIZER } from '../../src/operator/cluster/reconcile/initialize-cluster.ts';
import { versionMarkOf } from '../../src/operator/objects/applied-objects.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { claimNameOf, objectNamesOf } from '../../src/resources/object-names.ts';
import { readCluster } from '../../src/resources/read/parse-cluster-resource.ts';
import { TLS_ANNOTATION } from '../../src/resources/tls-mode.ts';
import { VOLUMES_TO_DELETE_ANNOTATION } from '../../src/resources/volumes-to-delete-annotation.ts';
import { anySpec } from '../resources/spec-arbitraries.ts';
import type { AnyLiveObject, AnyObject } from '../support/any-object.ts';
import fc from '../support/fast-check.ts';
import { blocked, formed, unformed } from '../support/member-view-fixture.ts';
import { anyOf, installedSchema } from '../support/schema-arbitrary.ts';
import { withAnyPart } from '../support/wrong-types.ts';

const NETWORK_POLICY: ResourceType<AnyObject> = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  plural: 'networkpolicies',
};

/** The API objects of one cluster. */
export type ClusterObjectSet = {
  readonly namespace: string;
  readonly name: string;
  readonly cluster: AnyLiveObject;
  readonly children: readonly (readonly [ResourceType, AnyLiveObject])[];
};

const aDay = (day: number): string => `2026-01-0${day}T03:04:05Z`;

const { spec: specSchema = {} } = installedSchema('etcdclusters').properties ?? {};
const tls = fc.record(
  {
    enabled: fc.boolean(),
    autoTLS: fc.constant(true),
    certificateSecret: fc.constantFrom('mine', '../other/secrets/theirs', '..'),
    caSecret: fc.constantFrom('mine-ca', 'other/theirs'),
    rotationPeriod: fc.constant('24h'),
  },
  { requiredKeys: ['enabled'], noNullPrototype: true },
);
const spec = fc.oneof(
  { weight: 3, arbitrary: anySpec },
  { weight: 3, arbitrary: fc.tuple(anySpec, tls).map(([some, tls]) => ({ ...some, security: { tls } })) },
  { weight: 1, arbitrary: withAnyPart(anyOf(specSchema)) },
);

const annotations = fc.constantFrom<Readonly<Record<string, string>>>(
  {},
  { [ADOPT_ANNOTATION]: 'true' },
  { [DISCARD_ANNOTATION]: 'true' },
  { 'etcd.etcd.io/rotate-authority': 'now', 'etcd.etcd.io/max-learners': '8' },
);

const record = fc.constantFrom<FormationRecord>(unformed(), formed(), blocked());
const mode = fc.constantFrom('client=plain,peer=plain', 'client=both,peer=prepared', 'client=tls,peer=tls');
const aName = fc.stringMatching(/^[a-z]([-a-z0-9]{0,12}[a-z0-9])?$/);

const anyFact = {
  name: aName,
  namespace: fc.oneof(aName, fc.constantFrom('default', 'kube-system', 'quorate-system')),
  spec,
  annotations,
  isClaimed: fc.boolean(),
  isLeaving: fc.nat(3).map((draw) => draw === 0),
  record: fc.option(record, { nil: undefined }),
  pods: fc.integer({ min: 0, max: 3 }),
  arePodsUp: fc.boolean(),
  claims: fc.integer({ min: 0, max: 4 }),
  areClaimsOld: fc.boolean(),
  hasSet: fc.boolean(),
  hasPolicy: fc.boolean(),
  revision: fc.constantFrom('r1', 'r2'),
  mode,
};

/** A fully healthy cluster whose Pods may have an outdated revision. */
const healthyFact = {
  ...anyFact,
  spec: fc.constant({ size: 3, version: '3.6.16' }),
  isLeaving: fc.constant(false),
  record: fc.constant(formed()),
  pods: fc.constant(3),
  arePodsUp: fc.constant(true),
  hasSet: fc.constant(true),
  mode: fc.constant('client=plain,peer=plain'),
};

/** A cluster in any state. */
export const anyClusterObjectSet: fc.Arbitrary<ClusterObjectSet> = fc
  .oneof({ weight: 4, arbitrary: fc.record(anyFact) }, { weight: 1, arbitrary: fc.record(healthyFact) })
  .map(worldOf);

/** A fully healthy cluster, except for the given overrides. */
export function aClusterObjectSet(facts: Partial<Facts> = {}): ClusterObjectSet {
  return worldOf({
    name: 'demo',
    namespace: 'shop',
    spec: { size: 3, version: '3.6.16' },
    annotations: {},
    isClaimed: true,
    isLeaving: false,
    record: formed(),
    pods: 3,
    arePodsUp: true,
    claims: 3,
    areClaimsOld: false,
    hasSet: true,
    hasPolicy: false,
    revision: 'r1',
    mode: 'client=plain,peer=plain',
    ...facts,
  });
}

type Facts = {
  readonly name: string;
  readonly namespace: string;
  readonly spec: unknown;
  readonly annotations: Readonly<Record<string, string>>;
  readonly isClaimed: boolean;
  readonly isLeaving: boolean;
  readonly record: FormationRecord | undefined;
  readonly pods: number;
  readonly arePodsUp: boolean;
  readonly claims: number;
  readonly areClaimsOld: boolean;
  readonly hasSet: boolean;
  readonly hasPolicy: boolean;
  readonly revision: string;
  readonly mode: string;
  /** The annotation on the StatefulSet. */
  readonly volumesToDelete?: string;
  readonly status?: object;
};

function worldOf(facts: Facts): ClusterObjectSet {
  const { namespace, name } = facts;
  return { namespace, name, cluster: clusterOf(facts), children: childrenOf(facts) };
}

function clusterOf({
  name,
  namespace,
  spec,
  annotations,
  isClaimed,
  isLeaving,
  status,
}: Facts): AnyLiveObject {
  return {
    metadata: {
      ...metadataOf({ name, namespace }, name, 'cluster'),
      creationTimestamp: aDay(2),
      annotations,
      ...(isClaimed ? { finalizers: [FINALIZER] } : {}),
      ...(isLeaving ? { deletionTimestamp: aDay(3) } : {}),
    },
    spec,
    ...(status && { status }),
  };
}

function childrenOf(facts: Facts): ClusterObjectSet['children'] {
  const { name, hasSet, hasPolicy, record, revision, mode, volumesToDelete } = facts;
  const version = { 'app.kubernetes.io/version': 'v3.6.16' };
  const template = { metadata: { labels: version, annotations: { [TLS_ANNOTATION]: mode } } };
  const set = {
    metadata: {
      ...metadataOf(facts, name, 'set'),
      annotations: volumesToDelete === undefined ? {} : { [VOLUMES_TO_DELETE_ANNOTATION]: volumesToDelete },
    },
    spec: { replicas: facts.pods, template },
    status: { observedGeneration: 1, updateRevision: revision },
  };
  const pods = ordinals(facts.pods).map((ordinal) => podOf(facts, ordinal));
  const claims = ordinals(facts.claims).map((ordinal) => claimOf(facts, ordinal));
  const formation = metadataOf(facts, objectNamesOf(name).formation, 'formation');
  return [
    ...(hasSet ? [[STATEFUL_SET, set] as const] : []),
    ...(hasPolicy ? [[NETWORK_POLICY, { metadata: metadataOf(facts, name, 'policy') }] as const] : []),
    ...pods.map((pod) => [POD, pod] as const),
    ...claims.map((claim) => [CLAIM, claim] as const),
    ...(record === undefined
      ? []
      : [[CONFIG_MAP, { metadata: formation, data: { record: formatFormationRecord(record) } }] as const]),
  ];
}

function podOf({ name, namespace, mode, arePodsUp }: Facts, ordinal: number): AnyLiveObject {
  const metadata = metadataOf({ name, namespace }, podNameOf(name, ordinal), `pod-${ordinal}`);
  const labels = {
    ...metadata.labels,
    'app.kubernetes.io/version': 'v3.6.16',
    'controller-revision-hash': 'r1',
  };
  return {
    metadata: { ...metadata, labels, annotations: { [TLS_ANNOTATION]: mode }, creationTimestamp: aDay(2) },
    status: {
      podIP: `10.0.0.${ordinal}`,
      containerStatuses: [{ name: 'etcd', ready: arePodsUp, state: arePodsUp ? { running: {} } : {} }],
    },
  };
}

function claimOf({ name, namespace, areClaimsOld }: Facts, ordinal: number): AnyLiveObject {
  const metadata = metadataOf({ name, namespace }, claimNameOf(name, ordinal), `claim-${ordinal}`);
  return {
    metadata: { ...metadata, creationTimestamp: aDay(areClaimsOld ? 1 : 2) },
    spec: { resources: { requests: { storage: '1Gi' } } },
    status: { capacity: { storage: '1Gi' } },
  };
}

function metadataOf(
  { namespace, name: cluster }: Pick<Facts, 'namespace' | 'name'>,
  name: string,
  uid: string,
): KubeMetadata & { readonly uid: string; readonly resourceVersion: string } {
  const labels = { [CLUSTER_LABEL]: cluster, 'app.kubernetes.io/managed-by': 'quorate' };
  return { name, namespace, uid, resourceVersion: '7', generation: 1, labels };
}

function ordinals(count: number): readonly number[] {
  return Array.from({ length: count }, (_, ordinal) => ordinal);
}

/** Returns fake cluster views that contain these objects. */
export function viewsOf(worlds: readonly ClusterObjectSet[]): ObjectCaches {
  return {
    run: async () => {},
    egressSelectors: () => [],
    nodes: () => undefined,
    upgrading: () => [],
    whenSynced: async () => {},
    cluster: (key) => {
      const world = worlds.find(({ namespace, name }) => `${namespace}/${name}` === key);
      return world === undefined ? undefined : readCluster(world.cluster);
    },
    child: (type, namespace, name) => {
      const world = worlds.find((each) => each.namespace === namespace);
      const found = world?.children.find(
        ([kind, { metadata }]) => kind.kind === type.kind && metadata.name === name,
      );
      return world === undefined || found === undefined
        ? undefined
        : {
            ...versionMarkOf(found[1]),
            cluster: `${namespace}/${world.name}`,
            part: toCachedPart(found[0], world.name, found[1]),
          };
    },
  };
}
