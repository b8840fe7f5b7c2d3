import type { ObjectWriter, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { DesiredLeaf } from '../../cluster/desired-leaves.ts';
import type { AppliedMetadata } from '../../resources/applied-object-types.ts';
import type { ObjectNames } from '../../resources/object-names.ts';

/** The cluster for which certificates are read. */
export type CertificateSourceRequest = {
  readonly names: ObjectNames;
  readonly namespace: string;
  readonly desiredLeaves: readonly DesiredLeaf[];
  /** The DNS names of the members. */
  readonly hosts: readonly string[];
  readonly metadataOf: (name: string) => AppliedMetadata;
  /** Whether new requests to cert-manager are suspended. Certificates that it renews automatically are still used. */
  readonly isRenewOnly: boolean;
};

export type SourceReaderDeps = {
  readonly secrets: RecordClient;
  /** Applies cert-manager Certificates. */
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly nowMs: () => number;
};
