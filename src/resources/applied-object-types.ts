/** A meta/v1 OwnerReference. The garbage collector deletes an object after its owner is deleted. */
export type OwnerReference = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller: boolean;
  readonly blockOwnerDeletion: boolean;
};

/**
 * The metadata that the operator applies. An object without a namespace is created in the namespace it is applied to.
 */
export type AppliedMetadata = {
  readonly name: string;
  readonly namespace?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly OwnerReference[];
};

/** An object for server-side apply, with exactly the fields that the operator owns. */
export type AppliedObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: AppliedMetadata;
};
