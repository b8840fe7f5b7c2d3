import type { ObjectWriter, RecordKeeper } from '../../adapters/kube/object-api.ts';
import type { AppliedMetadata } from '../../resources/applied-object.ts';
import type { ObjectNames } from '../../resources/names.ts';
import type { LeafWish } from './wanted-leaves.ts';

/** The cluster that asks. */
export type SourceAsker = {
  readonly names: ObjectNames;
  readonly namespace: string;
  readonly wishes: readonly LeafWish[];
  /** The DNS names of the members. */
  readonly hosts: readonly string[];
  readonly metadataOf: (name: string) => AppliedMetadata;
  /** Whether nothing may be asked of others: what they have renewed by themselves is taken. */
  readonly isHeld: boolean;
};

export type SourceReaderDeps = {
  readonly secrets: RecordKeeper;
  /** For requests to cert-manager. */
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly nowMs: () => number;
};
