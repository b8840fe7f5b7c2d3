/** Computes the commands of the diagnosis table from the spec and status of objects, never from messages. */

import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { REASONS } from '../../model/agent-decision-reasons.ts';
import { formatEtcdVersion, parseEtcdVersion, TESTED_ETCD_VERSIONS } from '../../model/etcd-version.ts';
import { quorumOf } from '../../model/member.ts';
import { ETCD_CONTAINER } from '../etcd-container.ts';
import type { TypedCluster } from '../read/observed-cluster.ts';
import type { AdviceContext, CommandBuilder, OperatorDeployment } from './diagnosis-entry-types.ts';
import { patchCommand } from './patch-command.ts';
import { largerVolumePatch } from './suggested-spec-patches.ts';

/** The default of `spec.size`. */
const SIZE_DEFAULT = 3;

/** Builds `kubectl ARGS` for the cluster's namespace. */
export function runKubectl(args: string): CommandBuilder {
  return ({ programs }) => `${programs.kubectl} ${args}`;
}

/** Builds `kubectl VERB etcd NAME ARGS`. */
export function runOnCluster(verb: string, args = ''): CommandBuilder {
  return ({ programs, cluster, release }) =>
    release ? undefined : `${programs.kubectl} ${verb} etcd ${cluster.metadata.name} ${args}`.trim();
}

/** Builds `kubectl VERB POD FLAGS`, if the problem concerns a member. */
export function runOnPod(verb: string, flags = ''): CommandBuilder {
  return ({ programs }, { member }) =>
    member === undefined ? undefined : `${programs.kubectl} ${verb} ${member} ${flags}`.trim();
}

/** Builds `kubectl etcd SUBCOMMAND NAME FLAGS`. Of the suggested subcommands, only `status` works for a release. */
export function runPlugin(subcommand: string, flags = ''): CommandBuilder {
  return ({ programs, cluster, release }) =>
    release && !['status', 'usage', 'defrag'].includes(subcommand)
      ? undefined
      : `${programs.program} ${subcommand} ${cluster.metadata.name} ${flags}`.trim();
}

/** Builds a merge patch of the cluster's spec, unless `fields` returns undefined. */
export function patchSpec(
  fields: (spec: EtcdClusterSpec, context: AdviceContext) => object | undefined,
): CommandBuilder {
  return (context) => {
    const { programs, cluster, release } = context;
    const patch = release ? undefined : fields(cluster.spec, context);
    return patch && patchCommand(programs.kubectl, cluster.metadata.name, patch);
  };
}

/** Recovers from a surviving member, or from a backup if there is none. A member without a report might have data. */
export const recover: CommandBuilder = (context, symptom) => {
  const { quorumLoss, members = [] } = context.cluster.status ?? {};
  const reporting = members.filter(({ reason }) => REASONS.some((each) => each === reason));
  const { pods = [] } = context;
  const current = pods.filter((pod) => !pod.deleting && reporting.some(({ name }) => name === pod.name));
  const haveAllReported =
    current.length > 0 && [...pods, ...members].every(({ name }) => current.some((pod) => pod.name === name));

  // Server-side apply removes a list together with its last item.
  const { survivors = [], canRecoverFromSurvivor } = quorumLoss ?? {};
  const hasNoSurvivor = haveAllReported && canRecoverFromSurvivor === false && survivors.length === 0;
  return runPlugin('recover', hasNoSurvivor ? '--from-backup' : '')(context, symptom);
};

export const describeNode: CommandBuilder = ({ pods }, { member }) => {
  const node = pods?.find(({ name }) => name === member)?.nodeName;
  return node === undefined ? 'kubectl get nodes' : `kubectl describe node ${node}`;
};

/** Returns whether the ready members seem to have a quorum. `kubectl etcd replace` asks them before it changes anything. */
export function canReplace({ cluster, pods = [] }: Pick<AdviceContext, 'cluster' | 'pods'>): boolean {
  const size = Math.max(cluster.status?.members?.length ?? 0, pods.length);
  return pods.filter(({ ready }) => ready).length >= quorumOf(size);
}

/** Moves the member to another node if the others have a quorum. */
export function replaceMemberOr(otherwise: CommandBuilder): CommandBuilder {
  return (context, symptom) =>
    symptom.member !== undefined && canReplace(context)
      ? `${context.programs.program} replace ${context.cluster.metadata.name} ${symptom.member}`
      : otherwise(context, symptom);
}

export const showPreviousLog: CommandBuilder = (context, symptom) =>
  runOnPod('logs', `-c ${symptom.container ?? ETCD_CONTAINER} --previous`)(context, symptom);

/** Returns the members whose agents report that etcd is running but does not respond. */
export function hangingMembers({ status }: TypedCluster): readonly string[] {
  return (status?.members ?? []).flatMap(({ name, reason }) => (reason === 'EtcdUnresponsive' ? [name] : []));
}

/**
 * Deletes the Pods of hung members with a short grace period; their PVCs remain. An emptyDir would be deleted with its
 * Pod, so ephemeral members must wait ten minutes for Kubernetes to restart the container.
 */
export const restartHangingPods: CommandBuilder = ({ programs, cluster }) =>
  cluster.spec.storage?.medium === 'Ephemeral'
    ? undefined
    : `${programs.kubectl} delete pod ${hangingMembers(cluster).join(' ')} --grace-period=1`;

/** Scales back to the previous size. The status of a hibernated cluster still lists its members. */
export const resumeFromHibernation = patchSpec((_, { cluster }) => ({
  size: cluster.status?.members?.length || SIZE_DEFAULT,
}));

/** Reverts `spec.version` to the version that the members still run, if a version change is in progress. */
export const revertVersion = patchSpec((_, { cluster }) => {
  const { version, targetVersion } = cluster.status ?? {};
  const running = parseEtcdVersion(version ?? '');
  return running === undefined || version === targetVersion
    ? undefined
    : { version: `v${formatEtcdVersion(running)}` };
});

/** Upgrades to the tested patch release of the same minor version, if that release is newer. */
export const upgradeToTestedPatch = patchSpec((spec, { cluster: { status } }) => {
  const current = parseEtcdVersion(status?.targetVersion ?? status?.version ?? spec.version ?? '');
  const tested = TESTED_ETCD_VERSIONS.flatMap((text) => parseEtcdVersion(text) ?? []).find(
    ({ minor, patch }) => minor === current?.minor && patch > current.patch,
  );
  return tested && { version: `v${formatEtcdVersion(tested)}` };
});

/** Expands the volumes by the size of the data that a running restore delivers. */
export const expandVolumesForRestore = patchSpec((spec, { restores }) => {
  const running = restores.find(({ status }) => status.phase === 'Restoring' && status.data !== undefined);
  return largerVolumePatch(spec, running?.status.data?.bytes);
});

/**
 * Renews the cluster's certificate at its source; there is no command if the operator renews it automatically. A
 * user-provided Secret is patched with the files `tls.crt` and `tls.key` from the current directory.
 */
export const renewCertificate: CommandBuilder = ({ programs: { kubectl }, cluster }) => {
  const { certificateSecret, issuerRef, autoRotate } = cluster.spec.security?.tls ?? {};
  if (certificateSecret !== undefined) {
    const files = ['tls.crt', 'tls.key'].map((file) => `\\"${file}\\":\\"$(base64 -w0 ${file})\\"`);
    return `${kubectl} patch secret ${certificateSecret} -p "{\\"data\\":{${files.join(',')}}}"`;
  }
  if (issuerRef !== undefined) {
    return `${kubectl} describe certificates`;
  }
  return autoRotate === false
    ? patchCommand(kubectl, cluster.metadata.name, { security: { tls: { autoRotate: true } } })
    : undefined;
};

/** Returns the command that lets the operator manage the Secrets in the namespace of `kubectl`. */
export function secretsBindingCommand(
  kubectl: string,
  { clusterRole, serviceAccount }: { readonly clusterRole: string; readonly serviceAccount: string },
): string {
  return `${kubectl} create rolebinding ${clusterRole} --clusterrole=${clusterRole} --serviceaccount=${serviceAccount}`;
}

/** The end of the operator's message, which has the names of its installation. */
const BINDING_NAMES = /--clusterrole=(?<clusterRole>[\w.:-]+) --serviceaccount=(?<serviceAccount>[\w.:-]+)$/;

/** Lets the operator manage Secrets. Most users cannot read the operator's Deployment, so the message comes first. */
export const grantSecretsAccess: CommandBuilder = ({ programs, operators = [] }, { message }) => {
  const { clusterRole, serviceAccount } = BINDING_NAMES.exec(message)?.groups ?? {};
  const ofOnlyOperator = operators.length === 1 ? operators[0]?.secretsAccess : undefined;
  const access = clusterRole && serviceAccount ? { clusterRole, serviceAccount } : ofOnlyOperator;
  return access && secretsBindingCommand(programs.kubectl, access);
};

/** Returns the first operator, if operators are installed and none of them is available. */
export function unavailableOperator<T extends OperatorDeployment>(
  operators: readonly T[] = [],
): T | undefined {
  return operators.some(({ isAvailable }) => isAvailable) ? undefined : operators[0];
}

/** Scales the operator up if it is scaled to zero, and otherwise shows its state. */
export const startOrInspectOperator: CommandBuilder = ({ operators }) => {
  const down = unavailableOperator(operators);
  if (down === undefined) {
    return 'kubectl get pods -A -l app.kubernetes.io/name=quorate';
  }
  return down.isWanted
    ? `kubectl -n ${down.namespace} describe deployment ${down.name}`
    : `kubectl -n ${down.namespace} scale deployment ${down.name} --replicas=1`;
};

/** Describes the affected EtcdBackup. A condition of the cluster has no field for it, so describe all schedules then. */
export const describeBackups: CommandBuilder = ({ programs, backups }, { object }) => {
  const schedules = backups.filter(({ isSchedule }) => isSchedule).map(({ name }) => name);
  return `${programs.kubectl} describe ${object ?? ['etcdbackup', ...schedules].join(' ')}`;
};

/** Restores the backups of an earlier cluster of the same name, or lists the backups if no schedule names them. */
export const restorePredecessor: CommandBuilder = (context, symptom) => {
  const [flags] = context.backups.flatMap(({ name, isSchedule, ignoredPredecessor, status: { catalog } }) => {
    const id = catalog?.clusterUID === context.cluster.metadata.uid ? catalog?.predecessor : undefined;
    return isSchedule && id !== undefined && id !== ignoredPredecessor
      ? `--backup ${name} --history ${id}`
      : [];
  });
  return (flags === undefined ? runPlugin('backups') : runPlugin('restore', flags))(context, symptom);
};
