import type { KubeMetadata, KubeObject } from '../adapters/kube/kubernetes-models.ts';

/**
 * The metadata that the operator applies. An object without a namespace is created in the namespace it is applied to.
 */
export type AppliedMetadata = KubeMetadata & { readonly labels: Readonly<Record<string, string>> };

/** An object for server-side apply, with exactly the fields that the operator owns. */
export type AppliedObject<T extends KubeObject = KubeObject> = T & {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: AppliedMetadata;
} & { readonly [K in keyof T & ('spec' | 'data' | 'rules' | 'subjects')]: NonNullable<T[K]> };
