/** Runs a campaign on the test cluster. */

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { POD, type ResourceType } from '../../../src/adapters/kube/resource-type.ts';
import { ETCD_BACKUP, ETCD_CLUSTER, ETCD_RESTORE } from '../../../src/api/custom-resource-kinds.ts';
import { CLAIM, SECRET, STATEFUL_SET } from '../../../src/resources/kubernetes-resource-kinds.ts';
import { PORTS } from '../../../src/resources/ports.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import { COMPARED_KINDS, compareMembers, compareObjects } from '../../campaign/compare-objects.ts';
import type { Command, Fault } from '../../campaign/draw-campaign.ts';
import { PASSWORD_SECRET, SIGNING_KEY_SECRET } from '../../campaign/field-generators.ts';
import { Finding, type Member, type Snapshot, type Target } from '../../campaign/target.ts';
import { checkHistory } from '../../scenario/histories/check-history.ts';
import type { AnyModel } from '../../support/any-object.ts';
import { applyBackup, backUp, beginRestore } from '../support/backup-steps.ts';
import type { Kubectl } from '../support/kubectl.ts';
import { clusterOf, manifestOf } from '../support/test-cluster.ts';
import type { Testbed, TestNamespace } from '../support/testbed.ts';
import { CampaignClients } from './campaign-clients.ts';
import { checkWrites } from './check-writes.ts';
import { injectFault, platform } from './inject-fault.ts';
import { PluginCommands } from './plugin-commands.ts';

const PROBE_MS_MAX = 1_500;
const LIST_EVERY_MS = 4_000;
/** A recovery may lose what only the lost members had, which is less than the writes of this time. */
const REPLICATION_MS = 5_000;

export class KubeTarget implements Target {
  readonly clients = new CampaignClients();
  readonly commands: PluginCommands;
  readonly log: (line: string) => void;
  readonly #name: string;
  readonly #testbed: Testbed;
  readonly #space: TestNamespace;
  /** A namespace without Pods, for the objects of a new cluster. */
  readonly #twin: TestNamespace;
  /** The latest state of the watched objects, by kind and name. */
  readonly #watched = new Map<string, AnyModel>();
  readonly #listed = new Map<ResourceType, readonly AnyModel[]>();
  #listedAtMs = 0;
  /** When each backup was requested. The empty name stands for the last loss of the quorum. */
  readonly #requestedMs = new Map<string, number[]>();

  constructor(testbed: Testbed, cluster: string, twin: TestNamespace, log: (line: string) => void) {
    const { space } = testbed;
    this.#name = cluster;
    this.#testbed = testbed;
    this.#space = { ...space, kubectl: retrying(space.kubectl, testbed.signal) };
    this.#twin = { ...twin, kubectl: retrying(twin.kubectl, testbed.signal) };
    this.log = log;
    this.commands = new PluginCommands({
      namespace: space.namespace,
      cluster,
      clients: this.clients,
      log,
      signal: testbed.signal,
    });
    space.view.onSeen(({ kind, name, change, object }) =>
      change === 'removed'
        ? this.#watched.delete(`${kind}/${name}`)
        : this.#watched.set(`${kind}/${name}`, object),
    );
  }

  async prepare(): Promise<void> {
    await this.#applySecret(SIGNING_KEY_SECRET, 'jwt-token.pem');
    await this.#applySecret(PASSWORD_SECRET, 'password');
    await this.#twin.kubectl.must(['create', 'quota', 'no-pods', '--hard=pods=0']);
    await this.#applySecret(SIGNING_KEY_SECRET, 'jwt-token.pem', this.#twin);
  }

  nowMs = Date.now;

  async sleep(ms: number): Promise<void> {
    await pause(ms, this.#testbed.signal);
    this.#testbed.signal.throwIfAborted();
  }

  async observe(): Promise<Snapshot> {
    const atMs = Date.now();
    const all = ({ kind }: ResourceType): AnyModel[] =>
      [...this.#watched].flatMap(([key, object]) => (key.startsWith(`${kind}/`) ? object : []));
    const [[cluster], [statefulSet]] = [all(ETCD_CLUSTER), all(STATEFUL_SET)];
    const claims = all(CLAIM).filter(({ metadata }) => metadata.name.startsWith('data-'));
    const pods = all(POD).filter(({ metadata }) => metadata.name.replace(/-\d$/, '') === this.#name);
    const members = await Promise.all(
      pods.toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name)).map(probe),
    );

    if (atMs - this.#listedAtMs > LIST_EVERY_MS) {
      await Promise.all([this.#list(), this.#expandVolumes(claims)]);
    }
    const secrets = this.#listed.get(SECRET) ?? [];
    const published = secrets.find(({ metadata }) => metadata.name === `${this.#name}-connection`);
    const entries = Object.entries<string>(published?.data ?? {}).map(([key, text]) => [key, atob(text)]);
    const addresses = members.flatMap(({ pod, serves }) => (serves ? pod.status.podIP : []));
    this.clients.update(Object.fromEntries(entries), addresses);

    const certificate = published?.data['tls.crt'];
    const isCurrent = secrets.some(
      (secret) => secret !== published && secret.data?.['tls.crt'] === certificate,
    );
    return {
      atMs,
      cluster,
      statefulSet,
      members,
      claims,
      voters: this.clients.voters,
      backups: this.#listed.get(ETCD_BACKUP) ?? [],
      // A restore of keys excuses no outage, and discards no write.
      restores: (this.#listed.get(ETCD_RESTORE) ?? []).filter(({ spec }) => spec.keys === undefined),
      credentialsProblem: isCurrent ? this.clients.error : 'the published certificate was not renewed',
      isOpen: this.clients.isOpen,
      platformFault: platform.fault,
    };
  }

  async apply(spec: AnyModel): Promise<boolean> {
    const { kubectl, view } = this.#space;
    const flags = ['--filename=-', '--output=jsonpath={.metadata.generation}'];
    const { code, stdout, stderr } = await kubectl.run(['apply', ...flags], { input: manifestOf({ spec }) });
    if (code !== 0) {
      this.log(stderr.replaceAll(/\s+/g, ' ').slice(-300));
      return false;
    }
    await view.until(
      'the edit is observed',
      () => (view.cluster(this.#name)?.metadata.generation ?? 0) >= Number(stdout),
    );
    return true;
  }

  async backUp(name: string, schedule?: string): Promise<void> {
    this.#requestedMs.set(name, [Date.now()]);
    await applyBackup(clusterOf(this.#testbed, this.#space, this.#name), name, { schedule });
    await this.#list();
  }

  async restore(name: string, backupName: string): Promise<void> {
    await beginRestore(this.#space, name, { clusterName: this.#name, backupName, restoreType: 'Replace' });
    await this.#list();
  }

  async perform(kind: 'changePassword' | 'rotateCa'): Promise<boolean> {
    const request = `etcd.etcd.io/rotate-authority=${Date.now()}`;
    await (kind === 'rotateCa'
      ? this.#space.kubectl.must(['annotate', '--overwrite', 'etcdcluster', this.#name, request])
      : this.#applySecret(PASSWORD_SECRET, 'password'));
    return true;
  }

  start(command: Command, members: readonly Member[]): Promise<boolean> {
    return this.commands.start(command, members, async (name) => {
      await backUp(clusterOf(this.#testbed, this.#space, this.#name), name);
      return [`--backup=${name}`];
    });
  }

  inject(fault: Fault, victims: readonly Member[]): ReturnType<Target['inject']> {
    if (fault === 'loseQuorum') {
      this.#requestedMs.set('', [...(this.#requestedMs.get('') ?? []), Date.now() - REPLICATION_MS]);
    }
    return injectFault(
      { testbed: this.#testbed, space: this.#space, kubectl: this.#space.kubectl },
      fault,
      victims,
    );
  }

  async run(command: string): Promise<void> {
    this.log(command);
    while (platform.fault === 'restartApiServer') {
      await this.sleep(LIST_EVERY_MS);
    }
    await promisify(execFile)('sh', ['-c', command.replace('kubectl', this.#testbed.facts.kubectl)]);
  }

  eventReasons(): readonly string[] {
    return this.#space.view.events().map(({ reason }) => reason);
  }

  async verify(snapshot: Snapshot): Promise<void> {
    await this.commands.verify();
    const writes = [...this.clients.writes];
    const stored = await this.eventually(() => this.clients.readAll());
    checkWrites(writes, stored, snapshot.restores, ({ spec, metadata }) => {
      const times = this.#requestedMs.get(spec.backupName ?? '') ?? [];
      return times.findLast((ms) => ms < Date.parse(metadata.creationTimestamp) + 1_000) ?? 0;
    });
    compareMembers(snapshot);
    await this.eventually(async () => {
      if (this.clients.isOpen === (snapshot.cluster.spec.security.auth?.enabled === true)) {
        throw new Finding('equalsNewCluster', 'authentication in etcd differs from the spec');
      }
    });

    const { kubectl } = this.#twin;
    const { recovery: _, backupBeforeDelete, ...spec } = snapshot.cluster.spec;
    const objectsIn = async (space: TestNamespace): Promise<AnyModel[]> =>
      JSON.parse(await space.kubectl.must(['get', COMPARED_KINDS.join(), '--output=json'])).items;
    await kubectl.must(['apply', '--filename=-'], {
      input: manifestOf({ spec: { ...spec, backupBeforeDelete } }),
    });
    await this.#twin.view.until(
      'the new cluster has its objects',
      () => this.#twin.view.cluster(this.#name)?.status && this.#twin.view.statefulSet(this.#name),
    );
    await this.eventually(async () =>
      compareObjects(await objectsIn(this.#space), await objectsIn(this.#twin)),
    );
    await kubectl.must(['apply', '--filename=-'], { input: manifestOf({ spec }) });
    await kubectl.must(['delete', 'etcdclusters,pvc', '--all', '--cascade=foreground'], {
      timeoutMs: 300_000,
    });
    this.log(`settled with ${writes.length} acknowledged writes`);
  }

  /** Checks that the operations on the shared keys are linearizable. Call it after the clients have stopped. */
  async verifyHistory(): Promise<void> {
    const { folder, signal } = this.#testbed;
    const verdict = await checkHistory(this.clients.history, { folder, name: this.#space.namespace }, signal);
    if (!verdict.isLinearizable) {
      throw new Finding('writesSurvive', verdict.explanation);
    }
    this.log(verdict.explanation);
  }

  /** Saves the objects if `folder` is given, and frees the machine for the next campaign. */
  async stop(): Promise<string> {
    const { kubectl } = this.#space;
    const { stdout } = await kubectl.run([
      'get',
      'etcd,etcdbackups,etcdrestores,sts,pods,pvc,cm',
      '--output=yaml',
    ]);
    await kubectl.run([
      'patch',
      'etcd',
      this.#name,
      '--type=merge',
      '--patch={"spec":{"backupBeforeDelete":null}}',
    ]);
    await kubectl.run(['delete', 'etcdrestores,etcdbackups,etcdclusters', '--all', '--wait=false']);
    await kubectl.run([
      'delete',
      'statefulsets,jobs',
      '--selector=app.kubernetes.io/managed-by=Helm',
      '--wait=false',
    ]);
    return stdout;
  }

  /** Repeats a check that a fault of the platform, which another campaign has caused, can interrupt. */
  async eventually<T>(attempt: () => Promise<T>): Promise<T> {
    for (let left = 10; ; left -= platform.fault === undefined ? 1 : 0) {
      try {
        return await attempt();
      } catch (error) {
        if (left === 0) {
          throw error;
        }
        await this.sleep(LIST_EVERY_MS);
        await this.observe();
      }
    }
  }

  async #list(): Promise<void> {
    const { access, signal } = this.#testbed;
    this.#listedAtMs = Date.now();
    for (const type of [SECRET, ETCD_BACKUP, ETCD_RESTORE]) {
      const listed = await access.reader.list(type, { namespace: this.#space.namespace, limit: 500 }, signal);
      if (listed.kind === 'done') {
        this.#listed.set(type, listed.value.items);
      }
    }
  }

  /** Reports the requested capacity, as a CSI driver would after an expansion. */
  async #expandVolumes(claims: readonly AnyModel[]): Promise<void> {
    for (const { metadata, spec, status } of claims) {
      const capacity = spec.resources.requests;
      if (status.capacity !== undefined && status.capacity.storage !== capacity.storage) {
        const patch = JSON.stringify({
          metadata: { resourceVersion: metadata.resourceVersion },
          status: { capacity },
        });
        await this.#space.kubectl.run([
          'patch',
          'pvc',
          metadata.name,
          '--subresource=status',
          '--type=merge',
          '--patch',
          patch,
        ]);
      }
    }
  }

  async #applySecret(name: string, key: string, { kubectl } = this.#space): Promise<void> {
    const stringData = { [key]: randomBytes(24).toString('hex') };
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData });
    await kubectl.must(['apply', '--filename=-'], { input });
  }
}

/** Whether etcd accepts plain text, by Pod UID. A Pod keeps its configuration. */
const plainTextOfPods = new Map<string, boolean | undefined>();

/** A member has no leader for a few milliseconds while the leadership is transferred. */
const LEADER_TRANSFER_MS = 100;

/** etcd's own health check is a linearizable read. */
async function isHealthy(host: string): Promise<boolean | undefined> {
  const check = (): Promise<boolean | undefined> => responds(host, PORTS.metrics, '/health');
  const first = await check();
  return first === false ? delay(LEADER_TRANSFER_MS).then(check) : first;
}

async function probe(pod: AnyModel): Promise<Member> {
  const { podIP: host, containerStatuses = [] } = pod.status;
  const runs = containerStatuses.some(({ name, state }: AnyModel) => name === 'etcd' && state.running);
  if (host === undefined || !runs || !(await isHealthy(host))) {
    return { pod, serves: false };
  }
  const acceptsPlainText =
    plainTextOfPods.get(pod.metadata.uid) ?? (await responds(host, PORTS.client, '/version'));
  plainTextOfPods.set(pod.metadata.uid, acceptsPlainText);
  return { pod, serves: true, acceptsPlainText };
}

/** Resolves with undefined after a timeout. */
function responds(host: string, port: number, path: string): Promise<boolean | undefined> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(PROBE_MS_MAX);
    get({ host, port, path, signal }, (response) => resolve(response.resume().statusCode === 200)).on(
      'error',
      () => resolve(signal.aborted ? undefined : false),
    );
  });
}

/** Repeats a command that fails while the API server restarts. */
function retrying(kubectl: Kubectl, signal: AbortSignal): Kubectl {
  const run: Kubectl['run'] = async (args, options) => {
    for (;;) {
      const wasRestarting = platform.fault === 'restartApiServer';
      const outcome = await kubectl.run(args, options);
      const isRestarting = wasRestarting || platform.fault === 'restartApiServer';
      if (outcome.code === 0 || !isRestarting || signal.aborted) {
        return outcome;
      }
      await pause(LIST_EVERY_MS, signal);
    }
  };
  return {
    run,
    must: async (args, options) => {
      const { code, stdout } = await run(args, options);
      return code === 0 ? stdout : kubectl.must(args, options);
    },
  };
}
