import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { dataIn } from '../../src/adapters/kube/kube-object.ts';
import type { ObjectWriter } from '../../src/adapters/kube/object-client-interface.ts';
import { lazyIssuer } from '../../src/adapters/pki/lazy-issuer.ts';
import { createFileVolumeStore } from '../../src/adapters/volume/filesystem-member-volume.ts';
import { applyDecision } from '../../src/agent/act/apply-decision.ts';
import { createMembershipCalls } from '../../src/agent/act/membership-calls.ts';
import { createAgentMetrics } from '../../src/agent/agent-metrics.ts';
import { type AgentConfig, readAgentConfig } from '../../src/agent/config.ts';
import { RULES } from '../../src/agent/decide/decision-functions.ts';
import type { ReconciledCertificates } from '../../src/operator/tls/certificate-reconcile-types.ts';
import { CertificateReconciler } from '../../src/operator/tls/certificate-reconciler.ts';
import { agentEnvironment } from '../../src/resources/agent-container.ts';
import { GATE_PATH, TLS_PATH } from '../../src/resources/container-paths.ts';
import { selectorLabelsOf } from '../../src/resources/labels.ts';
import type { MemberPodTemplate } from '../../src/resources/pod-template.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import type { ResolvedSpec } from '../../src/resources/resolved-spec.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { fakeRecords } from '../adapters/controller-runtime/election/fake-records.ts';
import { aResolvedSpec, TLS } from '../resources/resolved-spec-fixture.ts';
import type { AnyLiveObject } from '../support/any-object.ts';
import { captureLog } from '../support/captured-log.ts';
import { type EtcdFromFile, startEtcdFromFile } from '../support/etcd-from-file.ts';
import { aFakeClusterApi } from '../support/fake-cluster-api.ts';
import { aFakeEtcd } from '../support/fake-etcd.ts';
import { aFakeGate } from '../support/fake-gate.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { aManualClock } from '../support/manual-clock.ts';
import { aMemberView } from '../support/member-view-fixture.ts';
import { noCertificates } from '../support/no-certificates.ts';
import { seededRandom } from '../support/test-seed.ts';

const NAMESPACE = 'shop';

/** Simulates a cluster without cert-manager. */
const writerWithoutCertManager: Pick<ObjectWriter, 'apply'> = {
  apply: async () => ({ kind: 'not-found', message: 'the server could not find the requested resource' }),
};

/** Member 0 of a TLS cluster, as the operator and the agent configure it. A directory serves as the Pod's root. */
export type SecuredMember = {
  /** The Pod template that the operator creates. */
  readonly template: MemberPodTemplate;
  /** The configuration that etcd received. */
  readonly document: Readonly<Record<string, unknown>>;
  readonly etcd: EtcdFromFile;
  /** Maps a path in the Pod to the local path. */
  readonly at: (path: string) => string;
};

/** Starts etcd `version` with the configuration for `security.tls.autoTLS`, and waits until it serves clients. */
export async function aSecuredMember(t: TestContext, version: string): Promise<SecuredMember> {
  const root = await mkdtemp(join(tmpdir(), 'quorate-secured-'));
  const addresses = await claimLoopbackAddresses();
  t.after(async () => {
    await addresses[Symbol.asyncDispose]();
    await rm(root, { recursive: true, force: true });
  });
  const at = (path: string): string => join(root, path);
  const { secrets, trust } = await issuedSecrets(t.signal);
  const spec = { version, security: { tls: { enabled: true, autoTLS: true } } };
  const resolved = aResolvedSpec(spec, {}, { namespace: NAMESPACE }, { ...TLS, trust });
  const template = podTemplate(resolved);
  await mountSecrets(template, secrets, at);
  const config = agentConfigOf(resolved, addresses.of(0), at);
  await mkdir(config.volume, { recursive: true });
  await mkdir(dirname(at(GATE_PATH)), { recursive: true });
  const document = await renderSeedConfig(config, t.signal);
  await writeFile(at(GATE_PATH), document);
  const etcd = await startEtcdFromFile(version, at(GATE_PATH), root, t.signal);
  t.after(() => etcd[Symbol.asyncDispose]());
  await etcd.line('ready to serve client requests');
  return { template, document: JSON.parse(document), etcd, at };
}

/** Returns the Secrets that the operator issues for a cluster, and the CAs that the members trust. */
export async function issuedSecrets(signal: AbortSignal): Promise<{
  readonly secrets: (name: string) => AnyLiveObject | undefined;
  readonly trust: ReconciledCertificates['trust'];
}> {
  const records = fakeRecords();
  const reconciler = new CertificateReconciler({
    secrets: records,
    writer: writerWithoutCertManager,
    issuer: lazyIssuer,
    nowMs: Date.now,
    random: seededRandom,
  });
  const { names } = aResolvedSpec({}, {}, { namespace: NAMESPACE });
  const labels = { ...selectorLabelsOf(names.cluster), 'app.kubernetes.io/managed-by': 'quorate' };
  const result = await reconciler.reconcile(
    {
      names,
      namespace: NAMESPACE,
      clusterDomain: 'cluster.local',
      tls: {},
      users: [],
      hosts: [],
      request: '',
      statuses: [],
      isInUse: false,
      isRenewOnly: false,
      metadataOf: (name) => ({ name, namespace: NAMESPACE, labels }),
    },
    signal,
  );
  if (result.kind !== 'kept') {
    throw new Error(JSON.stringify(result));
  }
  return { secrets: (name) => records.get(name), trust: result.trust };
}

/** Writes the files of the Secret volumes that the etcd container mounts, with the modes that the kubelet sets. */
async function mountSecrets(
  { spec }: MemberPodTemplate,
  secrets: (name: string) => AnyLiveObject | undefined,
  at: (path: string) => string,
): Promise<void> {
  for (const { name, mountPath } of spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts)) {
    const volume = spec.volumes.find((each) => each.name === name);
    const projected = volume?.projected;
    if (projected?.defaultMode === undefined) {
      continue;
    }
    await mkdir(at(mountPath), { recursive: true });
    for (const { secret } of projected.sources ?? []) {
      const stored = secrets(secret?.name ?? '');
      for (const { key, path } of secret?.items ?? []) {
        const text = stored === undefined ? '' : (dataIn(stored).get(key) ?? '');
        await writeFile(at(join(mountPath, path)), text, { mode: projected.defaultMode });
      }
    }
  }
}

/** Returns the agent configuration from the Pod's environment, with loopback addresses instead of Pod addresses. */
function agentConfigOf(resolved: ResolvedSpec, address: string, at: (path: string) => string): AgentConfig {
  const variables = agentEnvironment(resolved).flatMap(({ name, value }): [string, string][] =>
    value === undefined ? [] : [[name, value.startsWith('/') ? at(value) : value]],
  );
  const finding = readAgentConfig({
    ...Object.fromEntries(variables),
    QUORATE_NAMESPACE: NAMESPACE,
    QUORATE_POD_NAME: `${resolved.names.cluster}-0`,
    QUORATE_POD_UID: 'pod-0',
    QUORATE_POD_IP: address,
    QUORATE_LISTEN_ADDRESS: address,
    QUORATE_HOST_TEMPLATE: address.replace(/0$/, '{ordinal}'),
    KUBERNETES_SERVICE_HOST: '127.0.0.1',
    KUBERNETES_SERVICE_PORT: '443',
  });
  if (!finding.ok) {
    throw new Error(finding.problems.join('\n'));
  }
  return finding.config;
}

/** Returns the etcd configuration that the agent writes to the gate when it starts its member as the seed. */
async function renderSeedConfig(config: AgentConfig, signal: AbortSignal): Promise<string> {
  const gate = aFakeGate();
  gate.ask();
  const { members, maintenance } = aFakeEtcd(1);
  const { logger } = captureLog();
  const decision = {
    kind: 'seed',
    stage: 'starting',
    reason: 'SeedClaimed',
    message: 'Because.',
    token: 'uid-g1-a1',
    maxLearners: 8,
  } as const;
  const performed = await applyDecision(
    {
      rules: RULES,
      clock: aManualClock(),
      config,
      gate,
      members,
      membershipCalls: createMembershipCalls(logger, createAgentMetrics(), systemClock),
      maintenance,
      peers: { requestTransfer: async () => undefined },
      hashes: { start: () => {} },
      api: aFakeClusterApi().api,
      volume: createFileVolumeStore(config.volume, systemClock),
      stopEtcd: () => Promise.reject(new Error('unexpected restore')),
      fetchRestored: () => Promise.reject(new Error('unexpected restore')),
      certificates: noCertificates(),
      logger,
    },
    aMemberView(),
    decision,
    signal,
  );
  const [document] = gate.documents;
  if (document === undefined) {
    throw new Error(JSON.stringify(performed));
  }
  return document;
}

/** Returns the directory of the client or peer certificates in a Pod. */
export function tlsFolder(side: 'client' | 'peer'): string {
  return `${TLS_PATH}/${side}`;
}
