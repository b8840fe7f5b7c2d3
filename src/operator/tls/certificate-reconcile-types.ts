/** The dependencies, inputs and results of reconciling a cluster's certificates. */

import type { ObjectWriter, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { KeyPair, LeafRequest } from '../../adapters/pki/certificate-types.ts';
import type { TemplateMetadata } from '../../api/types/kubernetes.ts';
import type { TlsSpec } from '../../api/types/security-spec.ts';
import type { CertificateUser, DesiredLeaf } from '../../cluster/desired-leaves.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { LeafName, Side } from '../../model/mounted-certificate-state.ts';
import type { AppliedMetadata } from '../../resources/applied-object-types.ts';
import type { ObjectNames } from '../../resources/object-names.ts';
import type { Unusable } from './certificate-source.ts';
import type { ClusterCa } from './cluster-ca.ts';
import type { RotationStep } from './plan-ca-rotation.ts';

/** Issues certificates. It is injected because the X.509 library is large. */
export type Issuer = {
  ca(commonName: string, nowMs: number, lifeMs: number): Promise<KeyPair>;
  leaf(ca: KeyPair, request: LeafRequest, nowMs: number): Promise<KeyPair>;
};

/** The expiry time of a certificate. */
export type Expiry = {
  readonly certificate: 'authority' | LeafName;
  readonly secret: string;
  readonly notAfterMs: number;
};

export type CertificateDeps = {
  readonly secrets: RecordClient;
  /** Applies cert-manager Certificates. */
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly issuer: Issuer;
  /** The wall clock, which determines whether certificates are valid. */
  readonly nowMs: () => number;
  readonly random: () => number;
};

export type ClusterCertificateOptions = {
  readonly names: ObjectNames;
  readonly namespace: string;
  readonly clusterDomain: string;
  readonly tls: TlsSpec;
  readonly users: readonly CertificateUser[];
  /** The value of the annotation that requests a CA rotation. */
  readonly request: string;
  /** The DNS names of the desired members. */
  readonly hosts: readonly string[];
  /** One entry for each Pod. An entry is undefined if that Pod's agent has not reported recently. */
  readonly statuses: readonly (AgentStatus | undefined)[];
  /** Whether members are running with certificates. If so, they would not trust a CA that replaces a lost one. */
  readonly isInUse: boolean;
  /**
   * Whether existing certificates are only renewed and nothing else is changed, as in a paused cluster. No new request
   * is sent to cert-manager, but the certificates that it renews automatically are still used.
   */
  readonly isRenewOnly: boolean;
  /** For the Secrets that cert-manager creates. */
  readonly commonMetadata?: TemplateMetadata | undefined;
  /** Returns the metadata for the object `name`. */
  readonly metadataOf: (name: string) => AppliedMetadata;
};

/** The cluster for which user-provided certificates are read. */
export type CertificateSourceRequest = ClusterCertificateOptions & {
  readonly desiredLeaves: readonly DesiredLeaf[];
};

export type ReconciledCertificates = {
  readonly kind: 'kept';
  readonly ca: ClusterCa;
  /** The certificate that agents present, if there is one. */
  readonly agent: KeyPair | undefined;
  /** The SHA-256, in hex, of the CA bundle that each side must trust. */
  readonly trust: Readonly<Record<Side, string>>;
  /**
   * `step` is the rotation of the cluster's own CA. `trustStep` is the switch to or from user-provided certificates.
   */
  readonly step: RotationStep;
  readonly trustStep: RotationStep;
  /** Why user-provided certificates cannot be used. Members keep their current certificates. */
  readonly problem: Unusable['problem'] | undefined;
  readonly expiries: readonly Expiry[];
  /** The default Secret names that another owner has taken, so that the cluster's Secrets use fallback names. */
  readonly takenNames: readonly string[];
  readonly againAtMs: number;
};
