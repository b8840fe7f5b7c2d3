/** The user and the platform around a migration. They follow the advice in the status, but also get in its way. */

import { ABANDON_SOURCE_ANNOTATION } from '../../../src/api/annotations.ts';
import { changeApi } from '../kube-api.ts';
import { createObject, STORE } from '../operator/actions.ts';
import { collectGarbage } from '../operator/jobs.ts';
import type { Json } from '../operator/object-store.ts';
import { CLUSTER, FORMATION, later, type Stage, traceLine } from '../operator/stage.ts';
import { armSync } from '../stateful-set.ts';
import type { MigrationChecker } from './migration-checker.ts';
import {
  injectSoon,
  PAUSE_EVENTS,
  type PauseEvent,
  pauseEventOf,
  preparePauseEvent,
  retire,
} from './migration-faults.ts';
import type { SourceCluster } from './source-cluster.ts';

const DELETIONS = ['Background', 'Foreground', 'Namespace'] as const;
/** The last faults end within this time. */
const CALM_MS = 45_000;

export class MigratingUser {
  /** The states of the record, and the actions that were taken. */
  readonly seen = new Set<string>();
  readonly #stage: Stage;
  readonly #source: SourceCluster;
  readonly #action: 'CutOver' | 'Abort' | 'Delete';
  /** The number of source members that are retired before the cluster is deleted after the cutover. */
  readonly #retiresMax: number;
  readonly #event: PauseEvent;
  readonly #startEvent: () => void;
  readonly #named = new Set<string>();

  constructor(stage: Stage, source: SourceCluster, checker: MigrationChecker) {
    const { world, store } = stage;
    const { random } = world;
    this.#stage = stage;
    this.#source = source;
    this.#action = random.pick(['CutOver', 'CutOver', 'CutOver', 'Abort', 'Delete', 'Delete']);
    this.#retiresMax = random.chance(0.4) ? random.below(source.names.length) : Number.POSITIVE_INFINITY;
    this.#event = pauseEventOf(world);
    this.#startEvent = preparePauseEvent(world, source, this.#event);
    if (this.#event === 'nothing') {
      later(stage, random.below(90_000), () => this.#decide());
    }
    store.listeners.add(({ object, kind }) => {
      const migration = object.metadata.name === FORMATION ? JSON.parse(object.data.migration ?? '{}') : {};
      if (migration.state !== undefined && kind !== 'deleted') {
        checker.onRecord(migration);
        this.#once(migration.state, () => this.#onState(migration.state));
      } else if (object.kind === 'EtcdCluster' && object.status?.migration !== undefined) {
        checker.onStatus(object.status.migration.state);
        later(stage, 1, () => this.#followAdvice(object.status));
      }
    });
  }

  get isDone(): boolean {
    const { store, world } = this.#stage;
    const cluster = store.get('EtcdCluster', CLUSTER);
    if (cluster === undefined || cluster.metadata.deletionTimestamp !== undefined) {
      return cluster === undefined && world.kube.pods.length === 0 && store.all('Service').length === 0;
    }
    const { phase, migration } = cluster.status ?? {};
    return (
      migration?.reason === 'MigrationAborted' || (migration?.state === 'Completed' && phase === 'Running')
    );
  }

  #once(name: string, run: () => void): void {
    if (!this.seen.has(name)) {
      this.seen.add(name);
      traceLine(this.#stage, `USER ${name}`);
      run();
    }
  }

  #edit(change: (cluster: Json) => unknown): void {
    this.#stage.store.edit('EtcdCluster', CLUSTER, change);
  }

  #decide(): void {
    if (this.#action !== 'Delete') {
      this.#edit(({ spec }) => Object.assign(spec.migration, { action: this.#action }));
    } else if (!this.#source.hasLostData) {
      this.#delete();
    }
  }

  #onState(state: string): void {
    const stage = this.#stage;
    const { world, store } = stage;
    const { random } = world;
    const maybe = (chance: number, name: string, run: () => unknown): void => {
      if (random.chance(chance)) {
        later(stage, random.below(5_000), () => !world.isHealed && this.#once(`${name} in ${state}`, run));
      }
    };
    injectSoon(world, this.#source);
    maybe(0.3, 'operator killed', () => stage.killOperator());
    maybe(0.2, 'kubectl scale', () =>
      store.edit('StatefulSet', CLUSTER, ({ spec }) =>
        Object.assign(spec, { replicas: random.pick([0, 1]) }),
      ),
    );
    if (state === 'Joining') {
      // A higher version must wait until the source has been removed.
      maybe(0.3, 'spec edited', () =>
        this.#edit(({ spec }) => Object.assign(spec, { version: '3.6.17', size: random.pick([1, 3]) })),
      );
    } else if (state === 'Paused' && this.#event !== 'nothing') {
      this.#startEvent();
      later(stage, PAUSE_EVENTS[this.#event].forMs, () => this.#decide());
    } else if (state === 'Paused') {
      maybe(0.2, 'record deleted', () => store.remove('ConfigMap', FORMATION));
      maybe(0.3, 'template edited', () =>
        this.#edit(({ spec }) => Object.assign(spec, { etcd: { snapshotCount: 5_000 } })),
      );
    } else if (state === 'Retiring') {
      maybe(0.3, 'old manifest applied', () =>
        this.#edit(({ spec }) => Object.assign(spec.migration, { action: 'Join' })),
      );
      maybe(0.3, 'restore requested', () => this.#source.isEveryVoterServing && this.#restore());
    }
  }

  #restore(): void {
    const spec = { clusterName: CLUSTER, restoreType: 'Replace', source: { ...STORE, path: 'monday' } };
    createObject(this.#stage, 'EtcdRestore', 'careless', spec);
  }

  #followAdvice({ migration: { memberToStop, reason }, message = '', quorumLoss }: Json): void {
    const { world } = this.#stage;
    if (message.includes('No agent can confirm') && world.kube.api.isNamespaceDeleting) {
      this.#edit(({ metadata }) =>
        Object.assign(metadata.annotations, { [ABANDON_SOURCE_ANNOTATION]: 'true' }),
      );
    } else if (message.includes('To hand the cluster back')) {
      later(this.#stage, 30_000, () =>
        this.#edit(({ spec }) => Object.assign(spec.migration, { action: 'Abort' })),
      );
    } else if (reason === 'SourceDataLost' && quorumLoss?.nextRecovery !== undefined) {
      this.seen.add(reason);
      this.#edit(({ spec }) =>
        Object.assign(spec, { size: 3, recovery: { ...quorumLoss.nextRecovery, from: 'Survivor' } }),
      );
    } else if (memberToStop !== undefined && !this.#named.has(memberToStop)) {
      this.#retire(memberToStop);
    }
  }

  #retire(name: string): void {
    if (this.#named.size >= this.#retiresMax) {
      this.#once('deletion after the cutover', () => this.#delete());
      return;
    }
    this.#named.add(name);
    retire(this.#stage.world, this.#source, name, () =>
      this.#edit(({ spec }) => Object.assign(spec.migration, { releasedMembers: [...this.#named] })),
    );
  }

  #delete(): void {
    const stage = this.#stage;
    const { world, store } = stage;
    const how = world.random.pick(DELETIONS);
    const { metadata } = store.get('EtcdCluster', CLUSTER);
    this.#once(`${how} deletion`, () => undefined);
    if (how === 'Namespace') {
      // Only the preStop hooks can leave the source, and they need running members.
      world.isHealed = true;
      later(stage, CALM_MS, () => this.#deleteNamespace());
      return;
    }
    store.remove('EtcdCluster', CLUSTER);
    if (how === 'Foreground') {
      collectGarbage(stage, metadata.uid);
    }
  }

  /** Kubernetes deletes the Pods first, and everything else after they have terminated. */
  #deleteNamespace(): void {
    const { world, store } = this.#stage;
    const isCalm =
      this.#source.isEveryVoterServing &&
      ['Paused', 'Retiring'].includes(world.kube.api.migration?.state ?? '');
    if (isCalm) {
      changeApi(world, { isNamespaceDeleting: true });
      armSync(world);
    }
    if (!world.kube.api.isNamespaceDeleting || world.kube.pods.length > 0) {
      later(this.#stage, 1_000, () => this.#deleteNamespace());
      return;
    }
    for (const { kind, metadata } of store.all().filter((object) => object.kind !== 'Event')) {
      store.remove(kind, metadata.name);
    }
  }
}
