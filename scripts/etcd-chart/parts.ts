/** Builds the parts of the etcd chart with the operator's own builders. The templates add the user's values to them. */

import type { JobSpec } from '../../src/adapters/kube/kubernetes-models.ts';
import { REPOSITORY_DEFAULT } from '../../src/api/validation/image-rules.ts';
import { chartNamesOf, POD_NAME_VARIABLE, tlsModeOf } from '../../src/chart/config.ts';
import { storeSecretsOf } from '../../src/chart/take-backup.ts';
import { chartLeavesOf } from '../../src/chart/write-certificates.ts';
import { EXTRA_ARGS } from '../../src/model/etcd-extra-args.ts';
import { OPTION_ROWS } from '../../src/model/etcd-options.ts';
import { formatEtcdVersion, SUPPORTED_MINORS } from '../../src/model/etcd-version.ts';
import { certificateObject } from '../../src/operator/tls/cert-manager.ts';
import { agentRole } from '../../src/resources/agent-role.ts';
import {
  BACKUPS_PATH,
  SECRETS_PATH,
  secretPathOf,
} from '../../src/resources/backup/credential-mount-paths.ts';
import type { JobPod } from '../../src/resources/backup/job-pod.ts';
import { jobSpecOf } from '../../src/resources/backup/job-pod.ts';
import { API_VOLUME, tlsVolumes, workVolume } from '../../src/resources/backup/job-volumes.ts';
import type { StoreConfig } from '../../src/resources/backup/store-config.ts';
import type { ChartSecurity } from '../../src/resources/chart-annotation.ts';
import { claimTemplateOf } from '../../src/resources/claim-template.ts';
import { BACKUP_RESOURCES, RESTORE_RESOURCES } from '../../src/resources/container-resources.ts';
import { etcdProbesOf, OLDER_PROBE_PATCHES } from '../../src/resources/etcd-probes.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../../src/resources/labels.ts';
import { EXTERNAL_PEERS, egressRules, ingressRules } from '../../src/resources/network-flows.ts';
import { jobPolicy, podsWith } from '../../src/resources/network-policy.ts';
import { claimNameOf, everyPodNameOf } from '../../src/resources/object-names.ts';
import type { MemberPodTemplate } from '../../src/resources/pod-template.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import type { ResolvedSpec } from '../../src/resources/resolved-spec.ts';
import { POD_ADDRESS_VARIABLE, RESTORE_PORT } from '../../src/resources/restore/restore-job-config.ts';
import { peerService } from '../../src/resources/services.ts';
import { etcdOptionsOf, signingKeyPartsOf } from '../../src/resources/token-signing-key.ts';
import { resolveStandaloneSpec } from '../generate-standalone.ts';
import { chartAlerts } from '../monitoring/rule-file.ts';
import {
  BITNAMI_IMAGES,
  IGNORED_VARIABLES,
  RESOURCE_PRESETS,
  VARIABLE_REPLACEMENTS,
} from './bitnami-facts.ts';

const NAME = '__NAME__';
const NAMESPACE = '__NAMESPACE__';
const DOMAIN = '__DOMAIN__';
const NAMES = chartNamesOf(NAME);

const SUPPORTED_VERSIONS = `>=3.${Math.min(...SUPPORTED_MINORS)}.0 <3.${Math.max(...SUPPORTED_MINORS) + 1}.0`;

export function chartParts(): object {
  const plain = resolvedFor('none');
  const pod = (security: ChartSecurity) => withoutTrustDigests(podTemplate(resolvedFor(security)));
  return {
    defaultVersion: formatEtcdVersion(plain.version),
    supportedVersions: SUPPORTED_VERSIONS,
    olderProbes: OLDER_PROBE_PATCHES.map((patch) => ({
      versions: `<3.5.${patch}`,
      probes: etcdProbesOf({ major: 3, minor: 5, patch: patch - 1 }),
    })),
    bitnami: {
      images: BITNAMI_IMAGES,
      presets: RESOURCE_PRESETS,
      ignored: IGNORED_VARIABLES,
      replacements: VARIABLE_REPLACEMENTS,
    },
    upstreamRepository: REPOSITORY_DEFAULT,
    options: { number: optionFields(true), text: optionFields(false) },
    extraArgs: [...EXTRA_ARGS.keys()],
    pods: { none: pod('none'), password: pod('password'), tls: pod('tls-generated') },
    claim: claimTemplateOf(plain),
    peerPorts: peerService(resolvedFor('tls-generated')).spec.ports,
    jobs: jobsOf(plain),
    network: networkRules(),
    tlsVolumes: tlsVolumes(NAME, tlsModeOf('tls-generated')),
    jwt: jwtParts(),
    paths: { storeSecrets: SECRETS_PATH, backups: BACKUPS_PATH },
    storeSecrets: Object.fromEntries(
      (['S3', 'GCS', 'Azure', 'Local'] as const).map((type) => [type, storeItemsOf(type)]),
    ),
    rules: { agent: agentRole(plain).rules, ...chartRules() },
    certificates: certificates(),
    alerts: chartAlerts({ name: NAME, namespace: NAMESPACE }),
  };
}

function resolvedFor(security: ChartSecurity): ResolvedSpec {
  const base = resolveStandaloneSpec(NAME, undefined, 'set by the templates');
  const tls = { ...tlsModeOf(security), trust: { client: '', peer: '' }, isPeerNamed: true };
  return {
    ...base,
    names: NAMES,
    settings: { ...base.settings, clusterDomain: DOMAIN },
    tls: security === 'none' ? undefined : tls,
  };
}

/** Returns the fields of the numeric options, or of the others, by flag. */
function optionFields(isNumber: boolean): Readonly<Record<string, string>> {
  const rows = OPTION_ROWS.filter(({ schema }) => (schema.type === 'number') === isNumber);
  return Object.fromEntries(rows.flatMap(({ flag, field }) => (flag === undefined ? [] : [[flag, field]])));
}

function jwtParts(): object {
  const spec = { security: { auth: { enabled: true, jwt: { signingKeySecret: { name: '' } } } } };
  const flag = etcdOptionsOf(spec)?.extraArgs?.['auth-token']?.replace(/,sign-method=.*/, '');
  return { flag, ...signingKeyPartsOf(spec) };
}

/** The digests restart the members of an EtcdCluster during a CA rotation. In the chart, the agents do that. */
function withoutTrustDigests({ metadata, spec }: MemberPodTemplate): MemberPodTemplate {
  const initContainers = spec.initContainers.map(({ env = [], ...agent }) => ({
    ...agent,
    env: env.filter(({ name }) => !name.endsWith('_TRUST')),
  }));
  return { metadata, spec: { ...spec, initContainers } };
}

function jobsOf({ settings, image }: ResolvedSpec): Readonly<Record<string, JobSpec>> {
  const plain: JobPod = {
    task: 'backup',
    labels: {},
    serviceAccount: '',
    environment: [{ name: POD_NAME_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
    volumes: [API_VOLUME],
    settings,
    defaultResources: BACKUP_RESOURCES,
    configuredResources: { own: undefined, etcd: undefined },
    podTemplate: undefined,
    templates: [],
  };
  // A PVC would make a restore depend on a provisioner and a quota that the members may not need.
  const work = workVolume({ volumeSize: '', storageClassName: undefined });
  const restore: JobPod = {
    ...plain,
    defaultResources: RESTORE_RESOURCES,
    etcdImage: image,
    environment: [
      ...plain.environment,
      { name: POD_ADDRESS_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
    ],
    ports: [{ name: 'data', containerPort: RESTORE_PORT, protocol: 'TCP' }],
    volumes: [API_VOLUME, { ...work, volume: { name: work.volume.name, emptyDir: {} } }],
  };
  return {
    plain: unattended(plain),
    restore: unattended(restore),
    // The temporary Pods of the plugin need no access to Kubernetes.
    tool: unattended({ ...plain, defaultResources: RESTORE_RESOURCES, volumes: restore.volumes.slice(1) }),
    // With Helm's default timeout, the hook of a failed upgrade cannot start later.
    prepare: { ...selfEnding(plain), activeDeadlineSeconds: 300 },
  };
}

/** The fields that `endJob` changes are left to their defaults, so that no GitOps tool sees a difference. */
function selfEnding(pod: JobPod): JobSpec {
  const spec: JobSpec = { ...jobSpecOf(pod), completionMode: 'Indexed', backoffLimit: undefined };
  // The container has the same name for every task.
  return JSON.parse(JSON.stringify(spec).replaceAll('"backup"', '"job"'));
}

/** With a grace period or a failure policy, a Job waits indefinitely for a Pod on a dead node to terminate. */
function unattended(pod: JobPod): JobSpec {
  const { podFailurePolicy: _, ...spec } = selfEnding({
    ...pod,
    templates: [{ spec: { terminationGracePeriodSeconds: 0 } }],
  });
  return spec;
}

function networkRules(): object {
  const members = [podsWith({ [CLUSTER_LABEL]: NAME })];
  const jobs = [podsWith({ 'etcd.etcd.io/chart-job': NAME })];
  // The members and the Jobs of an EtcdCluster in the same namespace can take the release over.
  const successors = [podsWith({ 'app.kubernetes.io/managed-by': MANAGED_BY })];
  const { monitoring, dns, api } = EXTERNAL_PEERS;
  // The Pods of a release can use all ports of each other, including those of the user's sidecars.
  const own = [...members, ...jobs];
  return {
    clients: ingressRules(['members'], { clients: 'anywhere' })[0],
    ingress: [
      { from: own },
      ...ingressRules(['members'], { jobs: successors, source: successors, monitoring }),
    ],
    egress: [{ to: own }, ...egressRules('members', { source: successors, dns, api })],
    jobs: jobPolicy({ name: NAME, labels: {} }, jobs[0]?.podSelector?.matchLabels ?? {}, ['restore'], {
      ...EXTERNAL_PEERS,
      members,
    }).spec,
  };
}

/** Returns the files to mount for each value that names a Secret. */
function storeItemsOf(type: StoreConfig['storageType']): readonly object[] {
  const values = {
    credentialsSecret: 'credentialsSecret',
    caSecret: 'caSecret',
    encryptionKeySecret: 'encryptionKeySecret',
  };
  return storeSecretsOf(type, values).map(({ file, secret, keys }) => ({
    value: secret,
    file,
    items: keys.map((key, index) => ({ key, path: secretPathOf(file, index) })),
  }));
}

function chartRules(): object {
  const rule = (resource: string, resourceNames: readonly string[], ...verbs: readonly string[]) => ({
    apiGroups: [
      { statefulsets: 'apps', jobs: 'batch', networkpolicies: 'networking.k8s.io' }[resource] ?? '',
    ],
    resources: [resource],
    ...(resourceNames.length === 0 ? {} : { resourceNames }),
    verbs,
  });
  const pods = everyPodNameOf(NAME);
  const { caSecret, serverSecret, peerSecret, agentSecret, clientSecret, connectionSecret } = NAMES;
  // A Job ends itself. Kubernetes generates the names of Jobs and of their Pods.
  const ending = [rule('jobs', [], 'patch'), rule('pods', [], 'get')];
  // RBAC cannot restrict `create` by name.
  const common = [
    ...ending,
    rule('pods', [], 'patch'),
    rule('pods', pods, 'update'),
    rule(
      'persistentvolumeclaims',
      pods.map((_, ordinal) => claimNameOf(NAME, ordinal)),
      'get',
    ),
    rule('configmaps', [], 'create'),
    rule('configmaps', [NAMES.formation], 'get', 'update'),
    rule('secrets', [], 'create'),
    rule(
      'secrets',
      [
        NAME,
        `${NAME}-jwt-token`,
        caSecret,
        serverSecret,
        peerSecret,
        agentSecret,
        clientSecret,
        connectionSecret,
      ],
      'get',
      'update',
    ),
  ];
  return {
    // The agents get this rule unless the release has neither a password nor TLS.
    password: [rule('secrets', [NAME, connectionSecret], 'get', 'update')],
    // With TLS, an agent restarts its member for a renewed CA, and copies the CA of a provided certificate.
    tls: [rule('pods', pods, 'delete')],
    providedCa: [
      rule('secrets', [serverSecret, clientSecret], 'get', 'update'),
      rule('secrets', [peerSecret], 'get'),
    ],
    networkPolicy: [rule('networkpolicies', [], 'list')],
    prepare: [
      ...common,
      rule('jobs', [], 'list', 'delete'),
      rule('statefulsets', [], 'create'),
      rule('statefulsets', [NAME], 'get', 'update', 'delete'),
      // Some API servers require this permission to change the owner of a Pod.
      rule('pods', pods, 'delete'),
    ],
    setup: [...common, rule('statefulsets', [NAME], 'get', 'update'), rule('pods', pods, 'delete')],
    backup: [...ending, rule('configmaps', [NAMES.formation], 'get')],
    defrag: ending,
  };
}

function certificates(): object {
  const leaves = chartLeavesOf({ name: NAME, namespace: NAMESPACE, clusterDomain: DOMAIN, extraSANs: [] });
  return Object.fromEntries(
    leaves.map((leaf) => {
      const { commonName, ...spec } = certificateObject({ name: leaf.secret, labels: {} }, leaf, {
        name: '',
      }).spec;
      // cert-manager needs a common name or a subject alternative name.
      const nameless = {
        ...spec,
        dnsNames: [`${NAME}-client.invalid`],
        usages: ['digital signature', 'client auth'],
      };
      return [leaf.name, commonName === '' ? nameless : { commonName, ...spec }];
    }),
  );
}
