/** What to type against a trouble. Each command works as it stands, and none of them loses data unasked. */
import { type EtcdVersion, formatEtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import type { SeenCluster } from '../inspect/observation.ts';
import { renewCertificate } from './certificate-remedy.ts';
import { hangingMembers } from './hanging-members.ts';
import { type Programs, patchCommand } from './patch-command.ts';
import { fewerRequests, moreMemory, moreSpace } from './spec-patches.ts';
import type { Trouble } from './trouble.ts';

/** As the API has it. */
const SIZE_DEFAULT = 3;

type Context = { readonly seen: SeenCluster; readonly programs: Programs; readonly trouble: Trouble };

type Remedy = {
  /** Reasons that it is for, or what the message has to say. */
  readonly against: readonly string[] | RegExp;
  /** Undefined where it is of no use after all. */
  readonly command: (context: Context) => string | undefined;
};

/** The first that fits and is of use counts. */
const REMEDIES: readonly Remedy[] = [
  { against: ['QuorumLost', 'DataLost', 'TooManyVolumesEmpty', 'DataCopied'], command: ours('recover') },
  { against: ['NoQuorum'], command: ours('status', '--watch') },
  { against: ['FormationBlocked'], command: annotate('etcd.etcd.io/adopt=true') },
  { against: ['OutOfMemory', 'OOMKilled'], command: patched(({ cluster }) => moreMemory(cluster.spec)) },
  {
    against: ['VolumeFull', 'VolumeFilling', 'SpaceExhausted', 'SpaceLow', 'WritesRefused'],
    command: patched(({ cluster }) => moreSpace(cluster.spec)),
  },
  { against: /^container agent: .*(pull|image|manifest|registry)/is, command: onPod('describe pod') },
  { against: /failed to pull|pulling image|ErrImage|ImagePullBackOff/i, command: patched(versionBefore) },
  { against: /Insufficient (cpu|memory)/, command: patched(({ cluster }) => fewerRequests(cluster.spec)) },
  {
    against: /storageclass\S* "\S*" not found/,
    command: patched(() => ({ storage: { storageClassName: null } })),
  },
  { against: /exceeded quota/, command: plain('describe resourcequota') },
  { against: ['NodeLost'], command: lookAtNode },
  { against: ['Unschedulable'], command: () => 'kubectl get nodes' },
  { against: ['StepNotSupported'], command: ours('upgrade', '--plan') },
  { against: /set spec\.version to v?3\.\d+\.\d+/i, command: patched(versionNamed) },
  { against: ['Paused'], command: patched(() => ({ pause: false })) },
  { against: ['Hibernating'], command: patched(sizeBefore) },
  { against: ['CrashLoopBackOff', 'EtcdFails'], command: lastWords },
  { against: ['AgentsSilent'], command: onPod('logs', '-c agent') },
  { against: ['EtcdHangs'], command: restartPods },
  {
    against: ['CertificateExpiring', 'CertificateExpired'],
    command: ({ seen, programs }) => renewCertificate(programs, nameOf(seen), seen.cluster.spec),
  },
  {
    against: ['SpecInvalid', 'VersionUnsupported', 'RepositoryInvalid', 'OptionsInvalid', 'PasswordUnusable'],
    command: plain('edit etcd', 'NAME'),
  },
  {
    against: ['EtcdHangs', 'VotersUnhealthy', 'MembersBusy', 'NoMemberServes', 'NotAsWanted'],
    command: ours('status', '--watch'),
  },
  // What the operator says ends with the command; what it quotes of others is no command.
  {
    against: ['SecretsForbidden', 'BackupLate', 'PredecessorBackups'],
    command: told(/^.*: (kubectl [\w .:=/-]+)$/s),
  },
  { against: /`kubectl [^`]+`/, command: told(/`(kubectl [^`]+)`/) },
  { against: /./s, command: onPod('describe pod') },
  { against: /./s, command: plain('describe etcd', 'NAME') },
];

/** The command for `trouble`; there is always one, if only to look closer. */
export function remedyCommand(trouble: Trouble, seen: SeenCluster, programs: Programs): string {
  if (trouble.remedy !== undefined) {
    return trouble.remedy;
  }
  if (trouble.object !== undefined) {
    return `${programs.kubectl} describe ${trouble.object}`;
  }
  const context = { seen, programs, trouble };
  for (const { against, command } of REMEDIES) {
    const fits = against instanceof RegExp ? against.test(trouble.message) : against.includes(trouble.reason);
    const found = fits ? command(context) : undefined;
    if (found !== undefined) {
      return found;
    }
  }
  return `${programs.kubectl} get events`;
}

type Command = Remedy['command'];

function patched(fields: (seen: SeenCluster, trouble: Trouble) => object | undefined): Command {
  return ({ seen, programs, trouble }) => {
    const spec = fields(seen, trouble);
    return spec === undefined ? undefined : patchCommand(programs.kubectl, nameOf(seen), spec);
  };
}

function ours(command: string, flags = ''): Command {
  return ({ seen, programs }) => `${programs.program} ${command} ${nameOf(seen)} ${flags}`.trim();
}

function annotate(annotation: string): Command {
  return ({ seen, programs }) => `${programs.kubectl} annotate etcd ${nameOf(seen)} ${annotation}`;
}

function plain(command: string, object = ''): Command {
  return ({ seen, programs }) =>
    `${programs.kubectl} ${command} ${object.replace('NAME', () => nameOf(seen))}`.trim();
}

function onPod(command: string, flags = ''): Command {
  return ({ programs, trouble: { member } }) =>
    member === undefined ? undefined : `${programs.kubectl} ${command} ${member} ${flags}`.trim();
}

function lookAtNode({ seen, trouble }: Context): string {
  const node = seen.pods?.find(({ name }) => name === trouble.member)?.nodeName;
  return node === undefined ? 'kubectl get nodes' : `kubectl describe node ${node}`;
}

function lastWords({ programs, trouble: { member, message } }: Context): string | undefined {
  const container = /^container (\S+):/.exec(message)?.[1] ?? 'etcd';
  return member === undefined ? undefined : `${programs.kubectl} logs ${member} -c ${container} --previous`;
}

/** What the message says to type, in the namespace that it is about. */
function told(says: RegExp): Command {
  return ({ programs, trouble: { message } }) => {
    const command = says.exec(message)?.[1];
    return command === undefined || / (-n|--namespace)[ =]/.test(command)
      ? command
      : command.replace(/^kubectl/, () => programs.kubectl);
  };
}

/**
 * Their volumes stay, and what hangs has no use for a minute to stop in. An emptyDir would go with its Pod: there,
 * Kubernetes restarts the container after ten minutes.
 */
function restartPods({ seen, programs }: Context): string | undefined {
  const { storage } = seen.cluster.spec;
  const names = hangingMembers(seen.cluster).join(' ');
  return storage?.medium === 'Ephemeral'
    ? undefined
    : `${programs.kubectl} delete pod ${names} --grace-period=1`;
}

/** A cluster that hibernates still lists its members. */
function sizeBefore({ cluster }: SeenCluster): object {
  return { size: cluster.status?.members?.length || SIZE_DEFAULT };
}

/** Where another version was just asked for, the one that members still run. */
function versionBefore({ cluster }: SeenCluster): object | undefined {
  const { version, targetVersion } = cluster.status ?? {};
  const before = parseEtcdVersion(version ?? '');
  return before === undefined || version === targetVersion ? undefined : versionField(before);
}

function versionNamed(_: SeenCluster, { message }: Trouble): object | undefined {
  const named = parseEtcdVersion(/set spec\.version to (v?3\.\d+\.\d+)/i.exec(message)?.[1] ?? '');
  return named === undefined ? undefined : versionField(named);
}

function versionField(version: EtcdVersion): object {
  return { version: `v${formatEtcdVersion(version)}` };
}

function nameOf({ cluster }: SeenCluster): string {
  return cluster.metadata.name;
}
