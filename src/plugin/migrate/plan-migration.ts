/** `kubectl etcd migrate --plan`: checks a source, and returns the steps and the manifest for its migration. */

import { checkAccess } from '../../adapters/kube/access-review.ts';
import type { KubeObject, LiveObject, StatefulSet } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { parseQuantity } from '../../api/quantity.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import { isClientTlsOn, isPeerTlsOn } from '../../api/validation/security-rules.ts';
import { VOLUME_SIZE_DEFAULT } from '../../api/validation/storage-rules.ts';
import { ELECTION_TIMEOUT_MS_DEFAULT, HEARTBEAT_MS_DEFAULT } from '../../model/etcd-options.ts';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import { checkSource, type MigrationTarget } from '../../model/migration/check-source.ts';
import type { CommandPrefixes } from '../../resources/diagnosis/patch-command.ts';
import { secretsBindingCommand } from '../../resources/diagnosis/suggested-command-builders.ts';
import {
  DEPLOYMENT,
  NETWORK_POLICY,
  SERVICE,
  STATEFUL_SET,
} from '../../resources/kubernetes-resource-kinds.ts';
import { jobPodLabelsOf } from '../../resources/labels.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { isolates } from '../../resources/read/evaluate-network-policies.ts';
import type { SourceConnection } from '../../resources/source-check-pod.ts';
import { SOURCE_CHECK_TASK } from '../../resources/source-check-pod.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import type { CommandContext } from '../checked-api.ts';
import { type CheckedApi, checkedApi, tryList } from '../checked-api.ts';
import { findOperators, OPERATOR_SELECTOR } from '../inspect/find-operators.ts';
import { PluginError } from '../plugin-error.ts';
import { clusterSpecFor, type ManifestInput, migrationManifest } from './migration-manifest.ts';
import { type PlanCheck, probeSource } from './probe-source.ts';
import { type PlanStep, type RecognizedSource, recognizeSource } from './recognize-source.ts';
import { copySecretCommands, tokensOf } from './take-over-secrets.ts';

export type PlanOptions = {
  readonly from?: { readonly kind: 'StatefulSet' | 'Service'; readonly name: string };
  readonly endpoints?: readonly string[];
  readonly rootPasswordSecret?: string;
  readonly caSecret?: string;
  readonly certificateSecret?: string;
  readonly clientCertificateSecret?: string;
  readonly peerAutoTls?: true;
  readonly backup?: string;
  readonly image?: string;
  readonly podTemplate?: PodTemplateSpec;
};

export type MigrationPlan = {
  readonly checks: readonly PlanCheck[];
  readonly steps: readonly PlanStep[];
  /** Undefined if a check has failed. */
  readonly manifest?: object;
};

export async function planMigrationOf(
  context: CommandContext,
  name: string,
  options: PlanOptions,
  prefixes: CommandPrefixes,
): Promise<MigrationPlan> {
  const { namespace } = context;
  const api = checkedApi(context);
  await checkNameIsFree(api, namespace, name);

  const { pods, workload, services, client } = await findSource(api, namespace, options.from);
  const recognized = pods[0] && recognizeSource({ pod: pods[0], workload }, prefixes.kubectl);
  const connection = connectionOf(options, recognized);
  const image = options.image ?? (await findOperatorImage(context));

  const platform = await platformSettingsOf(context, name, options, workload);
  const request = {
    ...platform,
    name,
    image,
    connection,
    sourcePods: pods.map(({ metadata }) => metadata.name),
    container: recognized?.container ?? '',
  };
  const probed = await showProgressIfSlow('Checking the source from a temporary Pod', () =>
    probeSource(context, request),
  );
  const { report } = probed;

  const flagOf = recognized?.flagOf ?? (() => undefined);
  const input = {
    ...platform,
    name,
    namespace,
    connection,
    probed,
    flagOf,
    tokens: recognized?.tokens ?? tokensOf(undefined),
    services,
    volume: volumeOf(workload),
    backupName: options.backup,
  };
  const spec = report.kind === 'surveyed' ? clusterSpecFor(input, report) : {};
  const secrets =
    (spec.security?.tls ?? spec.security?.auth) && (await checkSecretsAccess(context, prefixes.kubectl));

  const checks = [
    ...sourceChecks(input, spec, recognized),
    probed.reachesPods,
    ...(secrets ? [secrets.check] : []),
  ];
  if (checks.some(({ verdict }) => verdict === 'failed')) {
    return { checks, steps: [] };
  }

  const steps = [
    ...(recognized?.stopManager ?? []),
    ...(secrets?.steps ?? []),
    ...migrationSteps(input, spec, client, prefixes),
  ];
  return { checks, steps, manifest: migrationManifest(input, spec) };
}

/** Returns what new Pods need in order to run and to connect in this namespace. */
async function platformSettingsOf(
  context: CommandContext,
  name: string,
  options: PlanOptions,
  workload: StatefulSet | undefined,
) {
  const { namespace } = context;
  const { imagePullSecrets, tolerations } = workload?.spec?.template.spec ?? {};
  const inherited = JSON.parse(JSON.stringify({ imagePullSecrets, tolerations })) as PodTemplateSpec;
  const podTemplate = { ...inherited, ...options.podTemplate };

  const pod = {
    namespace,
    labels: { ...podTemplate.metadata?.labels, ...jobPodLabelsOf(name, name, SOURCE_CHECK_TASK) },
  };
  const policies = (await tryList(context, NETWORK_POLICY, { namespace })) ?? [];
  return {
    podTemplate: Object.keys(podTemplate).length === 0 ? undefined : podTemplate,
    needsPolicy: policies.some(
      (policy) => isolates(policy, 'Ingress', pod) || isolates(policy, 'Egress', pod),
    ),
  };
}

function sourceChecks(
  { probed, tokens }: ManifestInput,
  spec: EtcdClusterSpec,
  recognized: RecognizedSource | undefined,
): readonly PlanCheck[] {
  return [
    {
      about: 'manager',
      verdict: recognized === undefined ? 'unchecked' : 'passed',
      message:
        recognized === undefined
          ? 'Stop any tool that manages the members of the source.'
          : `The source is run by ${recognized.manager}.`,
    },
    ...checkSource(probed.report, targetOf(spec)).map(({ isPassed, ...check }) => ({
      ...check,
      verdict: isPassed ? ('passed' as const) : ('failed' as const),
    })),
    checkTimeouts(spec, recognized),
    ...(spec.security?.auth === undefined ? [] : [tokens.check]),
  ];
}

function migrationSteps(
  input: ManifestInput,
  spec: EtcdClusterSpec,
  client: string | undefined,
  prefixes: CommandPrefixes,
): readonly PlanStep[] {
  const { name } = input;
  const copies = copySecretCommands(input, spec.security ?? {}, prefixes.kubectl);

  return [
    ...(copies.length === 0
      ? []
      : [
          {
            title:
              'Copy the Secrets of the source, which are deleted together with the source (these commands need bash or zsh):',
            commands: copies,
          },
        ]),
    {
      title:
        'Save the manifest as migration.yaml, review it, and apply it. The new members join, and the migration pauses:',
      commands: [
        `${prefixes.kubectl} apply -f migration.yaml`,
        `${prefixes.kubectl} wait etcdcluster/${name} --for=jsonpath='{.status.migration.state}'=Paused --timeout=10m`,
      ],
    },
    {
      title:
        'When the state is Paused, test the new members, and confirm. Add --pod-names if clients dial the Pods by name:',
      commands: [
        `${prefixes.program} migrate ${name} --cut-over${client === undefined ? '' : ` --service ${client}`}`,
      ],
    },
  ];
}

async function checkNameIsFree(api: CheckedApi, namespace: string, name: string): Promise<void> {
  const { peerService, clientService } = objectNamesOf(name);
  const needed = [
    [STATEFUL_SET, name],
    [SERVICE, peerService],
    [SERVICE, clientService],
  ] as const;
  for (const [type, taken] of needed) {
    if ((await api.find<KubeObject>(type, { namespace, name: taken })) !== undefined) {
      throw new PluginError(
        'REQUEST_REFUSED',
        `the new cluster cannot be named ${name}, because ${type.kind} ${taken} exists. It runs next to the source, so choose another name.`,
      );
    }
  }
}

/** Returns the running Pods of the source, their StatefulSet, and the Services that select them. */
async function findSource(api: CheckedApi, namespace: string, from: PlanOptions['from']) {
  if (from === undefined) {
    return { pods: [], workload: undefined, services: [], client: undefined };
  }

  const place = { namespace, name: from.name };
  const selector =
    from.kind === 'Service'
      ? (await api.find(SERVICE, place))?.spec?.selector
      : (await api.find(STATEFUL_SET, place))?.spec?.selector.matchLabels;
  const labels = Object.entries(selector ?? {});
  const listed =
    labels.length === 0
      ? []
      : await api.list(POD, { namespace, labelSelector: labels.map((pair) => pair.join('=')).join() });
  const pods = listed.filter(
    (pod) =>
      pod.status?.phase === 'Running' && !pod.metadata.ownerReferences?.some(({ kind }) => kind === 'Job'),
  );
  if (pods[0] === undefined) {
    throw new PluginError(
      'SOURCE_UNCHECKED',
      `${from.kind} ${from.name} does not exist in namespace ${namespace}, or has no running Pod.`,
    );
  }

  const { ownerReferences = [], labels: podLabels = {} } = pods[0].metadata;
  const owner = ownerReferences.find(({ kind }) => kind === STATEFUL_SET.kind);
  const services = (await api.list(SERVICE, { namespace })).filter((service) => {
    const pairs = Object.entries(service.spec?.selector ?? {});
    return pairs.length > 0 && pairs.every(([key, value]) => podLabels[key] === value);
  });
  return {
    pods,
    workload: owner && (await api.find(STATEFUL_SET, { namespace, name: owner.name })),
    services: services.map(({ metadata }) => metadata.name),
    client: services.find((service) => service.spec?.clusterIP !== 'None')?.metadata.name,
  };
}

function connectionOf(options: PlanOptions, source: RecognizedSource | undefined): SourceConnection {
  const recognized = source?.connection;
  // With a client certificate, a source whose peers need no certificates can be migrated without its CA.
  const needsCa =
    source?.hasPeerCa === true ||
    options.clientCertificateSecret === undefined ||
    options.certificateSecret !== undefined;
  const ca = options.caSecret === undefined && needsCa ? recognized : undefined;
  const [name, key] = options.rootPasswordSecret?.split(':') ?? [];
  return {
    endpoints: options.endpoints ?? recognized?.endpoints ?? [],
    rootPasswordSecret:
      name === undefined ? recognized?.rootPasswordSecret : { name, ...(key === undefined ? {} : { key }) },
    caSecret: options.caSecret ?? ca?.caSecret,
    caFile: ca?.caFile,
    certificateSecret: options.certificateSecret,
    clientCertificateSecret: options.clientCertificateSecret,
    hasPeerAutoTls: options.peerAutoTls ?? recognized?.hasPeerAutoTls ?? false,
  };
}

async function findOperatorImage(context: CommandContext): Promise<string> {
  const listed = await tryList(context, DEPLOYMENT, { labelSelector: OPERATOR_SELECTOR });
  const image = listed?.[0]?.spec?.template.spec?.containers.find(({ name }) => name === 'operator')?.image;
  if (typeof image !== 'string') {
    throw new PluginError(
      'SOURCE_UNCHECKED',
      'cannot find the Deployment of the operator, whose image the temporary Pod needs. Specify the image with --image.',
    );
  }
  return image;
}

function volumeOf(workload: LiveObject<StatefulSet> | undefined): ManifestInput['volume'] {
  const { resources, storageClassName } = workload?.spec?.volumeClaimTemplates?.[0]?.spec ?? {};
  return { bytes: parseQuantity(resources?.requests?.storage ?? VOLUME_SIZE_DEFAULT) ?? 0, storageClassName };
}

function targetOf({ version = '', security, migration, etcd }: EtcdClusterSpec): MigrationTarget {
  const withoutTls = migration?.peerAutoTLS === true ? 'auto-tls' : 'plain';
  return {
    minor: parseEtcdVersion(version)?.minor ?? 0,
    hasClientTls: isClientTlsOn(security),
    peers: isPeerTlsOn(security) ? 'tls' : withoutTls,
    quotaBytes: parseQuantity(etcd?.quotaBackendBytes ?? 0) ?? 0,
    missingAuth: undefined,
  };
}

/** etcd does not report its raft timeouts, so they are known only from the flags of its Pods. */
function checkTimeouts({ etcd = {} }: EtcdClusterSpec, recognized: RecognizedSource | undefined): PlanCheck {
  const about = 'timeouts';
  const { heartbeatIntervalMs = HEARTBEAT_MS_DEFAULT, electionTimeoutMs = ELECTION_TIMEOUT_MS_DEFAULT } =
    etcd;
  const values = `a heartbeat interval of ${heartbeatIntervalMs} ms and an election timeout of ${electionTimeoutMs} ms`;
  return recognized === undefined || recognized.flagOf('config-file') !== undefined
    ? {
        about,
        verdict: 'unchecked',
        message: `The new members use ${values}. If the source uses other values, set them in spec.etcd.`,
      }
    : { about, verdict: 'passed', message: `The source and the new members use ${values}.` };
}

const SECRET_VERBS = ['get', 'create', 'update'];

/**
 * Checks whether the operator may use Secrets in the namespace of the new cluster. Returns the check, and the step that
 * grants the access if the operator is known to lack it.
 */
async function checkSecretsAccess(
  { api, transport, namespace, signal }: CommandContext,
  kubectl: string,
): Promise<{ readonly check: PlanCheck; readonly steps: readonly PlanStep[] }> {
  const result = (verdict: PlanCheck['verdict'], message: string, steps: readonly PlanStep[] = []) => ({
    check: { about: 'Secrets', verdict, message },
    steps,
  });
  const needed = `The operator needs access to the Secrets in namespace ${namespace}`;

  const [operator, ...others] = (await findOperators(api, signal)) ?? [];
  const binding = others.length === 0 ? operator?.secretsAccess : undefined;
  if (binding === undefined) {
    return result(
      'unchecked',
      `${needed}. If it lacks that access, the status of the new cluster says what to do.`,
    );
  }

  const command = secretsBindingCommand(kubectl, binding);
  const { serviceAccount } = binding;
  const reviews = await Promise.all(
    SECRET_VERBS.map((verb) =>
      checkAccess(transport, { verb, group: '', resource: 'secrets', namespace, serviceAccount }, signal),
    ),
  );

  if (reviews.some((review) => review.kind === 'done' && !review.value)) {
    return result('warning', `${needed}, and does not have it yet. The steps below grant it.`, [
      { title: 'Let the operator manage the Secrets in this namespace:', commands: [command] },
    ]);
  }
  return reviews.every(({ kind }) => kind === 'done')
    ? result('passed', `The operator may manage the Secrets in namespace ${namespace}.`)
    : result(
        'unchecked',
        `${needed}, which could not be checked. If it lacks that access, an administrator must run: ${command}`,
      );
}
