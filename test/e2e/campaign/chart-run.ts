/** Runs a campaign on a release of the etcd chart, with the clients, the faults and the checks of the operator's campaign. */

import assert from 'node:assert/strict';
import { parseAllDocuments } from 'yaml';
import { CONFIG_MAP } from '../../../src/resources/kubernetes-resource-kinds.ts';
import { withFields } from '../../campaign/commits.ts';
import { compareSpecs } from '../../campaign/compare-objects.ts';
import { CHART_VERSIONS, type ChartStep, type Upgrade } from '../../campaign/draw-chart-campaign.ts';
import { type Excuses, isDeleting, Monitor } from '../../campaign/monitor.ts';
import { type Check, describeSnapshot, Finding, type Snapshot, versionOf } from '../../campaign/target.ts';
import type { AnyModel } from '../../support/any-object.ts';
import { FAILING_HOOK, parentChartOf } from '../support/chart-steps.ts';
import { ATOMIC, type HelmRelease, NAME } from '../support/helm-release.ts';
import { openTerminal } from '../support/terminal.ts';
import type { Testbed } from '../support/testbed.ts';
import { checkWrites } from './check-writes.ts';
import type { KubeTarget } from './kube-target.ts';

const POLL_MS = 1_000;
const WAIT_MS_MAX = 7 * 60_000;
const WAIT = ['--wait', '--wait-for-jobs'];
const PATIENT = [...WAIT, '--timeout=300s'];

const FLAGS: Readonly<Record<Upgrade['mode'], readonly string[]>> = {
  wait: [...WAIT, '--timeout=90s'],
  noWait: ['--timeout=90s'],
  timeout: [...WAIT, '--timeout=15s'],
  // The rollback gets the same timeout, which must outlast the waits of its hook.
  atomic: [...WAIT, ATOMIC, '--timeout=160s'],
};

const DEFECTS = {
  unschedulable: { 'resources.requests.cpu': '1000' },
  missingImage: { 'image.repository': 'localhost/missing', 'image.pullPolicy': 'Never' },
  failingHook: {},
};

export class ChartRun {
  /** The Helm commands, backups and faults that took place. */
  operations = 0;
  readonly #testbed: Testbed;
  readonly #release: HelmRelease;
  readonly #target: KubeTarget;
  readonly #steps: readonly ChartStep[];
  readonly #excuses: Excuses = { activeFaults: 0, deletedPods: new Set(), mayStayDown: false };
  readonly #monitor = new Monitor(this.#excuses);
  readonly #faults: Promise<void>[] = [];
  /** The values in the user's repository, which never have a defect. */
  #values: AnyModel;
  #commits = 0;
  /** When each restore was first requested, and when each completed backup began. */
  readonly #requestedMs = new Map<string, number>();
  readonly #backupsMs: number[] = [];
  #hasDefect = false;
  /** Kubernetes continues a rollout although an earlier Pod has failed, and the chart has no controller to stop that. */
  #isRolloutUnguarded = false;
  #isHelmRunning = false;
  #now!: Snapshot;

  constructor(
    testbed: Testbed,
    release: HelmRelease,
    target: KubeTarget,
    values: AnyModel,
    steps: readonly ChartStep[],
  ) {
    this.#testbed = testbed;
    this.#release = release;
    this.#target = target;
    this.#values = values;
    this.#steps = steps;
  }

  /** @throws Finding */
  async run(): Promise<void> {
    assert.equal(await this.#upgrade(this.#values, PATIENT), undefined);
    await this.#until('converges', 'the release has its values', (now) => hasValues(now, this.#values));
    assert.ok(await this.#backUp());

    try {
      for (const [index, step] of this.#steps.entries()) {
        await this.#during(this.#target.sleep(step.afterMs));
        this.#target.log(`step ${index} ${JSON.stringify(step)}`);
        this.operations += Number(await this.#perform(step));
      }
    } finally {
      await Promise.allSettled(this.#faults);
    }
  }

  /** Returns whether the step counts as an operation. */
  async #perform(step: ChartStep): Promise<boolean> {
    switch (step.kind) {
      case 'upgrade': {
        const { fields, defect, mode } = step;
        this.#values = withFields(this.#values, fields);
        this.#hasDefect ||= defect === 'unschedulable';
        const values = withFields(this.#values, defect === undefined ? {} : DEFECTS[defect]);
        await this.#upgrade(values, FLAGS[mode], defect === 'failingHook');
        await this.#checkUnlocked();
        return true;
      }
      case 'rollback':
        return this.#rollBack(step.back);
      case 'backup':
        return this.#backUp();
      case 'replace':
      case 'restoreKeys':
        // Kubernetes does not wait for a member that the command has taken down.
        this.#isRolloutUnguarded ||= step.kind === 'replace' && !isRolledOut(this.#now);
        return this.#target.commands.start(step, this.#now.members, async () =>
          (await this.#backUp()) ? [`--time=${new Date().toISOString()}`] : undefined,
        );
      case 'fault':
        return this.#inject(step);
      default:
        await this.#settle();
        return false;
    }
  }

  /** Returns the output of Helm if it fails. Each commit also changes the application's ConfigMap. */
  #upgrade(values: AnyModel, flags: readonly string[], hasFailingHook = false): Promise<string | undefined> {
    const release = this.#release;
    const restore = values.restore?.name;
    this.#requestedMs.set(restore, this.#requestedMs.get(restore) ?? Date.now());
    const data = { commit: String(++this.#commits) };
    release.bundle(
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'application' }, data },
      ...(hasFailingHook ? [FAILING_HOOK] : []),
    );
    release.change({ restore: {}, ...values });
    return this.#helm(
      'upgrade',
      '--install',
      release.release,
      parentChartOf(this.#testbed),
      '--values=-',
      ...flags,
    );
  }

  async #helm(...args: string[]): Promise<string | undefined> {
    this.#isHelmRunning = true;
    const { code, stdout, stderr } = await this.#during(this.#release.run(...args));
    this.#isHelmRunning = false;
    const output = `${stdout}${stderr}`;
    this.#target.log(`helm ${args[0]}: ${code === 0 ? 'ok' : output.replaceAll(/\s+/g, ' ').slice(-900)}`);
    return code === 0 ? undefined : output;
  }

  /** The application must return to its revision, whatever etcd can do. */
  async #rollBack(back: number): Promise<boolean> {
    const { helm, release, history } = this.#release;
    const manifests = await Promise.all(
      (await history()).slice(-1 - back, -back).map(async ({ revision }) => ({
        revision: String(revision),
        text: await helm('get', 'manifest', release, `--revision=${revision}`),
      })),
    );
    const [target] = manifests;
    // The hook of such a revision cannot start, so no user would return to it.
    if (target === undefined || target.text.includes(DEFECTS.missingImage['image.repository'])) {
      return false;
    }

    // A rollback restarts members even if that interrupts the service.
    this.#isRolloutUnguarded ||= this.#now.members.some(({ serves }) => !serves);
    this.#hasDefect ||= target.text.includes('cpu: "1000"');
    await this.#helm('rollback', release, target.revision, '--timeout=300s');
    await this.#checkUnlocked();
    const commit = await this.#kubectl('get', 'configmap/application', '--output=jsonpath={.data.commit}');
    if (!target.text.includes(`"commit":"${commit}"`)) {
      throw new Finding('parentRollsBack', `the application has commit ${commit} after the rollback`);
    }
    return true;
  }

  async #checkUnlocked(): Promise<void> {
    const { status } = (await this.#release.history()).at(-1) ?? {};
    if (status?.startsWith('pending')) {
      throw new Finding('parentRollsBack', `the release is ${status}${describeSnapshot(this.#now)}`);
    }
  }

  async #backUp(): Promise<boolean> {
    const [startMs, job] = [Date.now(), `backup-${Date.now()}`];
    await this.#kubectl('create', 'job', job, `--from=cronjob/${NAME}-backup`);
    const waited = ['wait', `job/${job}`, '--for=condition=Complete', '--timeout=45s'];
    const { code } = await this.#during(this.#testbed.space.kubectl.run(waited));
    await this.#kubectl('delete', 'job', job, '--wait=false');
    this.#backupsMs.push(...(code === 0 ? [startMs] : []));
    return code === 0;
  }

  async #inject({ fault, member, forMs }: Extract<ChartStep, { kind: 'fault' }>): Promise<boolean> {
    const { members, voters, statefulSet, restores } = this.#now;
    const victim = members[member % members.length];
    const isSpared = voters.length >= 3 && restores.length === 0 && isRolledOut(this.#now);
    const end =
      victim && (fault !== 'loseVolume' || isSpared) ? await this.#target.inject(fault, [victim]) : undefined;
    if (victim === undefined || end === undefined) {
      return false;
    }

    this.#excuses.deletedPods.add(victim.pod.metadata.uid);
    this.#isRolloutUnguarded ||= statefulSet.status.currentRevision !== statefulSet.status.updateRevision;
    this.#excuses.activeFaults += 1;
    const ended = this.#target.sleep(forMs).then(end);
    this.#faults.push(ended.finally(() => void this.#excuses.activeFaults--));
    return true;
  }

  /** Ends the faults, deploys the values of the repository, and checks the end state. */
  async #settle(): Promise<void> {
    await this.#during(Promise.all(this.#faults.splice(0)));
    await this.#deploy();
    await this.#until('converges', 'the release has its values', (now) => hasValues(now, this.#values));
    [this.#hasDefect, this.#isRolloutUnguarded] = [false, false];
    this.#excuses.deletedPods.clear();
    await this.#verify();

    const stateOf = ({ members, isOpen }: Snapshot) =>
      `${members.map(({ pod }) => pod.metadata.uid)} ${isOpen}`;
    const before = stateOf(this.#now);
    await this.#deploy();
    if (stateOf(this.#now) !== before) {
      throw new Finding(
        'converges',
        `an upgrade with the same values has an effect${describeSnapshot(this.#now)}`,
      );
    }
    this.#target.log(`settled with ${this.#target.clients.writes.length} acknowledged writes`);
  }

  /** Upgrades, and does what a refusal or `kubectl etcd why` says. */
  async #deploy(): Promise<void> {
    let [values, said] = [this.#values, ''];
    for (let attempt = 0; attempt < 6; attempt++) {
      const failure = await this.#upgrade(values, PATIENT);
      if (failure === undefined && values === this.#values) {
        return;
      }
      said = failure === undefined ? '' : `${failure} ${await this.#why()}`;
      const [, size] = /replicaCount=(\d)/.exec(said) ?? [];
      const [, minor] = /Set the version to (?:a )?(3\.\d)/.exec(said) ?? [];
      const fields = {
        ...(minor && { version: CHART_VERSIONS.find((each) => each.startsWith(minor)) }),
        ...(/Set tls\.enabled=true/.test(said) && { 'tls.enabled': true }),
        ...(/Otherwise, remove that value/.test(said) && { restore: null }),
      };
      if (failure !== undefined && size === undefined && Object.keys(fields).length === 0) {
        break;
      }
      this.#values = Object.keys(fields).length === 0 ? this.#values : withFields(this.#values, fields);
      values = size === undefined ? this.#values : withFields(this.#values, { replicaCount: Number(size) });
    }
    throw new Finding(
      'converges',
      `the advice does not help: ${said.slice(-1_500)}${describeSnapshot(this.#now)}`,
    );
  }

  async #verify(): Promise<void> {
    const { clients, commands } = this.#target;
    await this.#during(commands.verify());
    const writes = [...clients.writes];
    const finished = (await this.#readRestores()).history ?? [];
    const failed = finished.find(
      ({ outcome, reason }: AnyModel) => outcome === 'Failed' && reason !== 'Cancelled',
    );
    this.#target.log(`restores: ${finished.map(({ name, reason }: AnyModel) => `${name} ${reason}`)}`);
    if (failed !== undefined && !RESTORE_REFUSALS.includes(failed.reason)) {
      throw new Finding('restoreSucceeds', `${failed.name} failed with ${failed.reason}: ${failed.message}`);
    }
    const restores = finished.map(({ name, outcome, data }: AnyModel) => ({
      metadata: { name },
      status: { phase: outcome, data, clusterID: data?.clusterId, restoredRevision: data?.revision },
    }));
    checkWrites(writes, await this.#target.eventually(() => clients.readAll()), restores, ({ metadata }) => {
      return this.#backupsMs.findLast((ms) => ms < (this.#requestedMs.get(metadata.name) ?? 0)) ?? 0;
    });

    const rendered = parseAllDocuments(await this.#release.template()).map((each) => each.toJS());
    const set = { ...rendered.find((each) => each?.kind === 'StatefulSet'), metadata: { name: 'fresh' } };
    const fresh = await this.#testbed.space.kubectl.must(
      ['create', '--filename=-', '--dry-run=server', '--output=json'],
      {
        input: JSON.stringify(set),
      },
    );
    compareSpecs(this.#now.statefulSet.spec, JSON.parse(fresh).spec);

    await this.#target.eventually(async () => {
      const line = await this.#why();
      if (!/is healthy/.test(line)) {
        throw new Finding('conditionIsTrue', `all members serve, but: ${line}`);
      }
    });
  }

  async #why(): Promise<string> {
    const { folder, space } = this.#testbed;
    const terminal = openTerminal(this.#testbed, folder);
    const { line, details } = await this.#during(terminal.why(space.namespace, NAME));
    return `${line}${details}`;
  }

  #kubectl(...args: string[]): Promise<string> {
    return this.#testbed.space.kubectl.must(args);
  }

  async #readRestores(): Promise<AnyModel> {
    const { access, space, signal } = this.#testbed;
    const name = { namespace: space.namespace, name: `${NAME}-formation` };
    const read: AnyModel = await access.reader.read(CONFIG_MAP, name, signal);
    return JSON.parse(read.value?.data?.restores ?? '{}');
  }

  /** Checks snapshots while `work` runs. */
  async #during<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const finished = work.finally(() => {
      isOver = true;
    });
    finished.catch(() => undefined);
    await this.#until('converges', 'a command ends', () => isOver);
    return finished;
  }

  async #until(check: Check, what: string, isOver: (now: Snapshot) => boolean): Promise<void> {
    for (const startMs = Date.now(); ; await this.#target.sleep(POLL_MS)) {
      const [seen, { active }] = await Promise.all([this.#target.observe(), this.#readRestores()]);
      // The checks take the StatefulSet for the spec, and a running restore for an open EtcdRestore.
      const spec = { size: seen.statefulSet?.spec.replicas, version: 'v4' };
      const restores = active === undefined ? [] : [{ spec: {} }];
      const now = { ...seen, restores, cluster: { metadata: { generation: 1 }, spec } };
      const isNodeFault = now.platformFault === 'cutNode' || now.platformFault === 'stopNode';
      const isNewFault = isNodeFault && now.platformFault !== this.#now?.platformFault;
      this.#now = now;

      // The other campaign can cut off a node at any time, also after the hook has accepted a change.
      const { currentRevision, updateRevision } = now.statefulSet?.status ?? {};
      this.#isRolloutUnguarded ||= isNewFault && (this.#isHelmRunning || currentRevision !== updateRevision);

      this.#excuses.mayStayDown = this.#hasDefect || this.#commits === 1;
      for (const { pod } of this.#isRolloutUnguarded ? now.members : []) {
        this.#excuses.deletedPods.add(pod.metadata.uid);
      }
      this.#monitor.check(now);
      if (isOver(now)) {
        return;
      }
      if (now.atMs - startMs > WAIT_MS_MAX) {
        throw new Finding(check, `timed out waiting until ${what}${describeSnapshot(now)}`);
      }
    }
  }
}

/** A restore may be refused if the backup does not suit the cluster. */
const RESTORE_REFUSALS: readonly string[] = ['BackupNeedsTls'];

function isRolledOut({ members, voters, statefulSet }: Snapshot): boolean {
  const { updateRevision } = statefulSet.status;
  return (
    [members.length, voters.length].every((count) => count === statefulSet.spec.replicas) &&
    members.every(
      ({ pod, serves }) =>
        serves && !isDeleting(pod) && pod.metadata.labels['controller-revision-hash'] === updateRevision,
    )
  );
}

function hasValues(now: Snapshot, { replicaCount, version, tls, auth }: AnyModel): boolean {
  return (
    isRolledOut(now) &&
    now.members.length === replicaCount &&
    now.members.every(
      ({ pod, acceptsPlainText }) => versionOf(pod) === `v${version}` && acceptsPlainText !== tls.enabled,
    ) &&
    now.isOpen !== auth.rbac.create &&
    now.isOpen !== undefined &&
    now.credentialsProblem === undefined &&
    now.platformFault === undefined
  );
}
