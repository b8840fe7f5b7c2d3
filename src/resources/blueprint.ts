import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import { REPOSITORY_DEFAULT } from '../api/validation/image-rules.ts';
import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  isSupported,
  parseEtcdVersion,
  SUPPORTED_MINORS,
} from '../model/etcd-version.ts';
import type { Problem } from '../model/problem.ts';
import { whyNoJobPod } from './backup/job-pod-settings.ts';
import { etcdOptionsText } from './etcd-options-text.ts';
import { imageReferenceOf } from './image-reference.ts';
import { type ObjectNames, objectNamesOf } from './names.ts';
import { whyNoPod } from './pod-template.ts';
import type { ResourceSettings } from './resource-settings.ts';
import type { TlsBlueprint } from './tls-mode.ts';

/** The cluster whose objects are to be built. */
export type ClusterSource = {
  readonly name: string;
  /** Undefined for manifests that can be applied to any namespace. */
  readonly namespace: string | undefined;
  /** metadata.uid of the EtcdCluster that will own the objects; undefined if there is no operator. */
  readonly uid: string | undefined;
  readonly spec: EtcdClusterSpec;
  /** What the smallest volume has while they still grow to the size in the spec, in bytes; undefined: they have it. */
  readonly volumeBytes?: number | undefined;
};

/** Everything that the builders of objects need: the spec with its defaults, checked. */
export type Blueprint = {
  readonly names: ObjectNames;
  readonly namespace: string | undefined;
  readonly ownerUid: string | undefined;
  readonly spec: EtcdClusterSpec;
  /** See `ClusterSource`. */
  readonly volumeBytes: number | undefined;
  readonly version: EtcdVersion;
  /** etcd's image. */
  readonly image: string;
  /** etcd's options as the agent reads them, in JSON. */
  readonly options: string;
  readonly settings: ResourceSettings;
  /** Undefined for a cluster that speaks plain text. */
  readonly tls: TlsBlueprint | undefined;
};

/**
 * Fills in defaults and checks what the builders need, or says why nothing can be built. The rules of src/api are for
 * the caller to check. `encryption` is the mode for now, since a cluster may be on its way to the one in its spec.
 */
export function blueprintOf(
  source: ClusterSource,
  settings: ResourceSettings,
  encryption: TlsBlueprint | 'plain',
): Blueprint | Problem<'VersionUnsupported' | 'RepositoryInvalid' | 'OptionsInvalid' | 'SpecInvalid'> {
  const { spec } = source;
  const written = spec.version ?? DEFAULT_ETCD_VERSION;
  const version = parseEtcdVersion(written);
  if (version === undefined || !isSupported(version)) {
    const minors = SUPPORTED_MINORS.map((minor) => `3.${minor}`).join(', ');
    return {
      reason: 'VersionUnsupported',
      message: `spec.version is "${written}"; etcd ${minors} are supported, such as ${DEFAULT_ETCD_VERSION}.`,
    };
  }
  const image = spec.image ?? imageReferenceOf(spec.repository ?? REPOSITORY_DEFAULT, version);
  if (typeof image !== 'string') {
    return image;
  }
  const options = etcdOptionsText(spec.etcd, version);
  if (typeof options !== 'string') {
    return options;
  }
  const { name, namespace, uid: ownerUid } = source;
  const blueprint: Blueprint = {
    names: objectNamesOf(name),
    namespace,
    ownerUid,
    spec,
    volumeBytes: source.volumeBytes,
    version,
    image,
    options,
    settings,
    tls: encryption === 'plain' ? undefined : encryption,
  };
  const refusal = whyNoPod(blueprint) ?? whyNoJobPod('jobPodTemplate', spec.jobPodTemplate);
  return refusal === undefined
    ? blueprint
    : { reason: 'SpecInvalid', message: `spec.${refusal}. Until this is corrected nothing is changed.` };
}
