/** Reads the settings of an etcd that quorate does not manage from its Pod spec, and follows them to their Secrets. */

import { posix } from 'node:path';
import type { Container, PodSpec, PodVolume } from '../../adapters/kube/kubernetes-models.ts';

/** An entry of a Secret. */
export type SecretEntry = { readonly name: string; readonly key: string };

export type ForeignEtcdContainer = {
  readonly name: string;
  readonly image: string;
  readonly hasVariable: (name: string) => boolean;
  /** Returns the value of an etcd flag, such as `heartbeat-interval`, from the arguments or the environment. */
  readonly flagOf: (name: string) => string | undefined;
  /** Whether the container may have this flag with a value that is not in the Pod spec. */
  readonly mayHideFlag: (name: string) => boolean;
  /** Returns the origin of a file in the container. Undefined if the Pod spec does not show that a Secret has it. */
  readonly secretAt: (path: string | undefined) => SecretEntry | undefined;
  /** The Secret that Bitnami's scripts take the password of root from. */
  readonly rootPassword: SecretEntry | undefined;
};

/** The value of etcd's flag `auth-token`, if it selects JWTs. */
type JwtFlag = {
  readonly keyPath: string | undefined;
  readonly signMethod: string | undefined;
  readonly ttl: string | undefined;
};

/** Reads the container `etcd`, or else the first container. */
export function readForeignEtcdContainer(podSpec: PodSpec | undefined): ForeignEtcdContainer {
  const { containers = [], volumes = [] } = podSpec ?? {};
  const container = containers.find(({ name }) => name === 'etcd') ?? containers[0] ?? { name: 'etcd' };
  const { image = '', command = [], args = [], env = [], envFrom = [] } = container;

  const variableOf = (name: string) => env.findLast((each) => each.name === name);
  const variableFor = (flag: string) => variableOf(`ETCD_${flag.toUpperCase().replaceAll('-', '_')}`);
  const expand = (value: string | undefined) =>
    value?.replaceAll(/\$\((\w+)\)/g, (reference, name) => variableOf(name)?.value ?? reference);
  const flagOf = (name: string): string | undefined => {
    const flag = new RegExp(`--${name}(?:[= ](?!--)["']?([^\\s"']+)|(?=\\s|$))`).exec(
      [...command, ...args].join(' '),
    );
    return expand(flag === null ? variableFor(name)?.value : (flag[1] ?? 'true'));
  };
  const secretAt = (path: string | undefined) =>
    path === undefined ? undefined : findSecretEntry(container, volumes, path);
  const password = variableOf('ETCD_ROOT_PASSWORD')?.valueFrom?.secretKeyRef;

  return {
    name: container.name,
    image,
    hasVariable: (name) => variableOf(name) !== undefined,
    flagOf,
    mayHideFlag: (name) =>
      flagOf('config-file') !== undefined ||
      (flagOf(name) === undefined && (variableFor(name) !== undefined || envFrom.length > 0)),
    secretAt,
    rootPassword:
      secretAt(expand(variableOf('ETCD_ROOT_PASSWORD_FILE')?.value)) ??
      (password && { name: password.name ?? '', key: password.key }),
  };
}

/** Returns undefined for simple tokens. */
export function parseJwtFlag(flag: string | undefined): JwtFlag | undefined {
  const [type, ...options] = flag?.split(',') ?? [];
  const option = (name: string) =>
    options.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
  return type === 'jwt'
    ? { keyPath: option('priv-key'), signMethod: option('sign-method'), ttl: option('ttl') }
    : undefined;
}

function findSecretEntry(
  { volumeMounts = [] }: Container,
  volumes: readonly PodVolume[],
  path: string,
): SecretEntry | undefined {
  // A mount hides the mounts above it.
  const [found] = volumeMounts
    .map((mount) => ({ mount, below: posix.relative(mount.mountPath, path) }))
    .filter(({ below }) => posix.isAbsolute(path) && !below.startsWith('..'))
    .toSorted((one, other) => one.below.length - other.below.length);
  if (found === undefined) {
    return undefined;
  }
  const file = posix.join(found.mount.subPath ?? '', found.below);
  const { secret, projected } = volumes.find(({ name }) => name === found.mount.name) ?? {};
  const sources = secret
    ? [{ name: secret.secretName, items: secret.items }]
    : (projected?.sources ?? []).flatMap((source) => source.secret ?? []);
  const listed = sources.flatMap(({ name = '', items = [] }) =>
    items.filter((item) => posix.normalize(item.path) === file).map(({ key }) => ({ name, key })),
  );
  // A source without items has a file for each entry, so the file could come from any such source.
  const [only, ...others] = sources.filter((source) => !source.items?.length);
  return listed.at(-1) ?? (only?.name && others.length === 0 ? { name: only.name, key: file } : undefined);
}
