/** Derives the settings and the manager of a source from its Kubernetes objects. Pure. */

import type { LiveObject, Pod } from '../../adapters/kube/kubernetes-models.ts';
import { connectionKeysOf } from '../../api/connection-secret-keys.ts';
import type { ChartAnnotation } from '../../resources/chart-annotation.ts';
import { readChartAnnotation } from '../../resources/chart-annotation.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { PORTS } from '../../resources/ports.ts';
import { readForeignEtcdContainer } from '../../resources/read/foreign-etcd-container.ts';
import type { SourceConnection } from '../../resources/source-check-pod.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { shellWordOf } from '../output/shell-word.ts';
import { type SourceTokens, tokensOf } from './take-over-secrets.ts';

export type RecognizedSource = {
  /** What manages the source, such as `the Bitnami chart`. */
  readonly manager: string;
  /** What to do so that the manager leaves the member list alone. */
  readonly stopManager: readonly PlanStep[];
  readonly connection: SourceConnection;
  /** Returns the value of an etcd flag of the source, such as `heartbeat-interval`. */
  readonly flagOf: (name: string) => string | undefined;
  readonly tokens: SourceTokens;
  /** Whether the members verify each other's certificates, which needs a CA whatever the clients use. */
  readonly hasPeerCa: boolean;
  /** The name of the container that runs etcd. */
  readonly container: string;
};

export type PlanStep = { readonly title: string; readonly commands: readonly string[] };

/** `workload` is the StatefulSet of the Pods, if they have one. */
type SourceObjects = { readonly pod: LiveObject<Pod>; readonly workload: LiveObject | undefined };

/** The operators of etcd, by the API group of the object that owns the source. */
const OPERATORS: Readonly<Record<string, string>> = {
  'etcd.database.coreos.com': 'the CoreOS etcd-operator',
  'etcd.aenix.io': 'the Aenix etcd-operator',
  'etcd-operator.cozystack.io': 'the Cozystack etcd-operator',
  'operator.etcd.io': 'the etcd-io etcd-operator',
  'druid.gardener.cloud': 'etcd-druid',
};

export function recognizeSource(objects: SourceObjects, kubectl: string): RecognizedSource {
  const { pod, workload } = objects;
  const etcd = readForeignEtcdContainer(pod.spec);
  const ownChart = readChartAnnotation(workload);
  const flagOf = ownChart === undefined ? etcd.flagOf : (name: string) => ownChart.flags[name];
  const chart = { ...pod.metadata.labels, ...workload?.metadata.labels }['helm.sh/chart'] ?? '';
  const isBitnami = !ownChart && (etcd.image.includes('bitnami') || etcd.hasVariable('BITNAMI_DEBUG'));
  const isKamaji = chart.startsWith('kamaji-etcd') || flagOf('initial-cluster-token') === 'kamaji';
  const ownCa = caSecretOf(workload?.metadata.name ?? '', ownChart);
  const peerCa = etcd.secretAt(flagOf('peer-trusted-ca-file'));
  const ca = peerCa ?? etcd.secretAt(flagOf('trusted-ca-file'));
  return {
    ...managerOf(objects, { isBitnami, isKamaji, chart }, kubectl),
    container: etcd.name,
    flagOf,
    tokens: tokensOf(ownChart === undefined ? etcd : { ...etcd, flagOf, mayHideFlag: () => false }),
    hasPeerCa: (ownCa ?? peerCa) !== undefined,
    connection: {
      endpoints: [clientUrlOf(pod, flagOf)],
      rootPasswordSecret: passwordSecretOf(workload?.metadata.name ?? '', ownChart) ?? etcd.rootPassword,
      caSecret: ownCa ?? ca?.name,
      caFile: ca?.key,
      hasPeerAutoTls: flagOf('peer-auto-tls') === 'true',
    },
  };
}

/** The connection Secret has the exact password of etcd, whereas the user's Secret can add a line break. */
function passwordSecretOf(
  name: string,
  chart: ChartAnnotation | undefined,
): SourceConnection['rootPasswordSecret'] {
  return chart?.rootPasswordSecret
    ? { name: objectNamesOf(name).connectionSecret, key: connectionKeysOf(chart.connectionKeys).password }
    : undefined;
}

/** The etcd chart stores the CA of its peer certificates with its key, unless cert-manager issues them. */
function caSecretOf(name: string, chart: ChartAnnotation | undefined): string | undefined {
  return chart?.security === 'tls-generated' || chart?.security === 'tls-secret'
    ? objectNamesOf(name).caSecret
    : undefined;
}

function clientUrlOf(pod: LiveObject<Pod>, flagOf: RecognizedSource['flagOf']): string {
  const scheme =
    flagOf('cert-file') !== undefined || flagOf('listen-client-urls')?.startsWith('https:')
      ? 'https'
      : 'http';
  const { hostname = pod.metadata.name, subdomain } = pod.spec ?? {};
  const host =
    subdomain === undefined
      ? urlHostOf(pod.status?.podIP ?? '')
      : `${hostname}.${subdomain}.${pod.metadata.namespace}.svc`;
  // Certificates contain the advertised name, which can include the cluster domain.
  const domain =
    new RegExp(`\\.${subdomain}\\.[^.]+\\.svc((?:\\.[-a-z0-9]+)+):`).exec(
      flagOf('advertise-client-urls') ?? '',
    )?.[1] ?? '';
  const port = /:(\d+)(,|$)/.exec(flagOf('listen-client-urls') ?? '')?.[1] ?? PORTS.client;
  return `${scheme}://${host}${subdomain === undefined ? '' : domain}:${port}`;
}

function managerOf(
  { pod, workload }: SourceObjects,
  {
    isBitnami,
    isKamaji,
    chart,
  }: { readonly isBitnami: boolean; readonly isKamaji: boolean; readonly chart: string },
  kubectl: string,
): Pick<RecognizedSource, 'manager' | 'stopManager'> {
  const { metadata } = workload ?? pod;
  const gitOps = suspendGitOps(metadata);
  const owner = metadata.ownerReferences?.find(({ apiVersion }) => apiVersion.split('/')[0] !== 'apps');

  if (owner !== undefined) {
    const group = owner.apiVersion.split('/')[0] ?? '';
    const manager = OPERATORS[group] ?? `the operator of ${owner.kind}.${group}`;
    const title = `Stop ${manager}, which would undo changes to the member list. This also pauses its other clusters. Find its Deployment, and scale it to 0:`;
    const commands = [
      `${kubectl} get deployments --all-namespaces | grep -E 'etcd|druid'`,
      'kubectl --namespace NAMESPACE scale deployment NAME --replicas=0',
    ];
    const sidecar = {
      title:
        'The backup sidecar of etcd-druid removes members that have no Pod of their own. Remove that container from the StatefulSet, or migrate by restoring a snapshot.',
      commands: [],
    };
    return {
      manager,
      stopManager: [...gitOps, { title, commands }, ...(group === 'druid.gardener.cloud' ? [sidecar] : [])],
    };
  }

  const release = metadata.annotations?.['meta.helm.sh/release-name'] ?? 'of the source';
  const hook = isBitnami ? ' The upgrade hook of the chart would remove the new members.' : '';
  const helm = {
    title: `Do not upgrade, roll back or uninstall the Helm release ${release} until the migration has completed.${hook}`,
    commands: [],
  };
  if (isBitnami || isKamaji || chart !== '') {
    return {
      manager: isBitnami
        ? 'the Bitnami chart'
        : isKamaji
          ? 'the kamaji-etcd chart'
          : `the Helm chart ${chart}`,
      stopManager: [...gitOps, helm],
    };
  }

  return {
    manager: workload === undefined ? 'no known manager' : 'a plain StatefulSet',
    stopManager: gitOps,
  };
}

function suspendGitOps({ labels = {}, annotations = {} }: LiveObject['metadata']): readonly PlanStep[] {
  const application =
    annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ?? labels['argocd.argoproj.io/instance'];
  const flux = Object.entries({ helm: 'helmrelease', kustomize: 'kustomization' }).flatMap(
    ([group, kind]) => {
      const [name, namespace] = ['name', 'namespace'].map(
        (key) => labels[`${group}.toolkit.fluxcd.io/${key}`],
      );
      return name === undefined
        ? []
        : [
            `flux suspend ${kind} ${shellWordOf(name)} --namespace ${shellWordOf(namespace ?? 'flux-system')}`,
          ];
    },
  );
  const commands = [
    ...(application === undefined ? [] : [`argocd app set ${shellWordOf(application)} --sync-policy none`]),
    ...flux,
  ];
  return commands.length === 0
    ? []
    : [
        {
          title: 'Suspend GitOps for the source, which would scale it up again during the cutover:',
          commands,
        },
      ];
}
