import type { KeyPair } from '../../adapters/pki/certificate.ts';
import type { TlsSpec } from '../../api/types/security-spec.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { Side } from '../../model/certificates.ts';
import type { AppliedMetadata } from '../../resources/applied-object.ts';
import type { ObjectNames } from '../../resources/names.ts';
import type { ClusterCa } from './cluster-ca.ts';
import type { Expiry } from './expiry.ts';
import type { RotationStep } from './rotation.ts';
import type { Unusable } from './unusable.ts';

export type CertificatesOf = {
  readonly names: ObjectNames;
  readonly namespace: string;
  readonly clusterDomain: string;
  readonly tls: TlsSpec;
  /** Users of etcd who log in by certificate. */
  readonly users: readonly string[];
  /** The value of the annotation by which a human asks for another CA. */
  readonly request: string;
  /** The DNS names of the members that shall exist. */
  readonly hosts: readonly string[];
  /** One for each Pod; undefined if there is no recent report of its agent. */
  readonly statuses: readonly (AgentStatus | undefined)[];
  /** Whether members run with certificates: none of them would know a CA that is made in place of a lost one. */
  readonly isInUse: boolean;
  /** Whether nothing is to be changed, as in a cluster that is paused. What there is gets renewed, and no more. */
  readonly isHeld: boolean;
  /** Metadata of the object called `name`. */
  readonly metadataOf: (name: string) => AppliedMetadata;
};

export type Kept = {
  readonly kind: 'kept';
  readonly ca: ClusterCa;
  /** What agents show; undefined if there is none. */
  readonly agent: KeyPair | undefined;
  /** SHA-256 of the CAs that each side has to trust, as hex. */
  readonly trust: Readonly<Record<Side, string>>;
  /** The rotation of the cluster's own CA, and the change to or from given certificates. */
  readonly step: RotationStep;
  readonly trustStep: RotationStep;
  /** Why given certificates cannot be used; members keep the ones they have. */
  readonly problem: Unusable['problem'] | undefined;
  readonly expiries: readonly Expiry[];
  /** Usual names of Secrets that belong to somebody else, so that ours have others. */
  readonly aside: readonly string[];
  readonly againAtMs: number;
};
