/** What a campaign needs from the platform that it runs on. All facts come from Kubernetes or from etcd. */

import type { AnyModel } from '../support/any-object.ts';
import type { Command, Fault } from './draw-campaign.ts';

/** A member Pod, and the result of probing its etcd. A field is undefined if etcd did not respond. */
export type Member = {
  readonly pod: AnyModel;
  /** Whether a linearizable read succeeded. */
  readonly serves: boolean;
  readonly acceptsPlainText?: boolean | undefined;
};

export type Snapshot = {
  readonly atMs: number;
  readonly cluster: AnyModel;
  readonly statefulSet: AnyModel;
  readonly members: readonly Member[];
  /** The names of the voters in etcd's last member list. */
  readonly voters: readonly string[];
  readonly claims: readonly AnyModel[];
  readonly backups: readonly AnyModel[];
  readonly restores: readonly AnyModel[];
  /** Why the published connection Secret is unusable or outdated, if it is. */
  readonly credentialsProblem?: string | undefined;
  /** Whether etcd lets a client without a user name read, at the last attempt. */
  readonly isOpen?: boolean | undefined;
  /** The fault of the platform that is in effect, which the campaign of another cluster may have caused. */
  readonly platformFault?: Fault | undefined;
};

export type Target = {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  log(line: string): void;
  observe(): Promise<Snapshot>;
  /** Applies the EtcdCluster. Returns false if the API server rejects the spec. */
  apply(spec: AnyModel): Promise<boolean>;
  backUp(name: string, schedule?: string): Promise<void>;
  restore(name: string, backup: string): Promise<void>;
  /** Returns false if the platform cannot do this. */
  perform(kind: 'changePassword' | 'rotateCa'): Promise<boolean>;
  /** Starts a command of the plugin, whose result `verify` checks. Returns false if the command has changed nothing. */
  start?(command: Command, members: readonly Member[]): Promise<boolean>;
  /** Resolves when the fault has begun, with the function that ends it. Returns undefined if it cannot begin now. */
  inject(fault: Fault, victims: readonly Member[], forMs: number): Promise<(() => Promise<void>) | undefined>;
  /** Runs a command that the status has printed. */
  run(command: string): Promise<void>;
  /** Returns the reasons of the Events about the cluster. */
  eventReasons(): readonly string[];
  /** Checks the data, and compares the objects with those of a new cluster. @throws Finding */
  verify(snapshot: Snapshot): Promise<void>;
};

export type Check =
  | 'writesSurvive'
  | 'quorumIsKept'
  | 'outageEnds'
  | 'conditionIsTrue'
  | 'credentialsWork'
  | 'upgradeIsRequested'
  | 'upgradeIsBackedUp'
  | 'causeIsNamed'
  | 'restoreSucceeds'
  | 'parentRollsBack'
  | 'converges'
  | 'equalsNewCluster';

/** A failed check. */
export class Finding extends Error {
  readonly invariant: Check;

  constructor(invariant: Check, seen: string) {
    super(`${invariant}: ${seen}`);
    this.invariant = invariant;
  }
}

export function conditionOf({ cluster }: Snapshot, type: string): AnyModel {
  return cluster.status?.conditions?.find((condition: AnyModel) => condition.type === type);
}

export function isTrue(snapshot: Snapshot, type: string): boolean {
  return conditionOf(snapshot, type)?.status === 'True';
}

/** Returns whether a backup or restore has not finished. A schedule never finishes, and does not count. */
export function isOpen({ spec, status }: AnyModel): boolean {
  return spec.schedule === undefined && status?.phase !== 'Completed' && status?.phase !== 'Failed';
}

export function etcdContainerOf(pod: AnyModel): AnyModel {
  return pod.spec.containers.find(({ name }: AnyModel) => name === 'etcd');
}

/** Returns the etcd version of a Pod, such as `v3.6.16`. */
export function versionOf(pod: AnyModel): string {
  return etcdContainerOf(pod).image.split(':').at(-1);
}

export function describeSnapshot({ cluster, members, restores }: Snapshot): string {
  const { phase, conditions = [] } = cluster.status ?? {};
  const isTelling = ({ type, status }: AnyModel): boolean =>
    type === 'Progressing' || (type === 'Ready' ? status !== 'True' : status === 'True');
  const lines = [
    `phase ${phase}; ${members.map(({ pod, serves }) => `${pod.metadata.name} ${versionOf(pod)} ${serves ? 'serves' : 'is down'}`).join(', ')}`,
    ...[
      ...conditions.filter(isTelling),
      ...restores.filter(isOpen).flatMap(({ status }) => status?.conditions ?? []),
    ].map(({ type, status, reason, message }) => `${type}=${status} ${reason}: ${message}`),
  ];
  return lines.map((line) => `\n    ${line}`).join('');
}
