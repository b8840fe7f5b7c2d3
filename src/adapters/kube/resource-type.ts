import type { KubeObject, Lease, Pod } from './kubernetes-models.ts';

/** A kind of object and its API path. */
export type ResourceType<T extends KubeObject = KubeObject> = {
  /** `v1` for the core group, otherwise group and version, such as `apps/v1`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** The name in the path, such as `statefulsets`. */
  readonly plural: string;
  /** Never set. It gives the API calls the type of the objects. */
  readonly model?: T;
};

export const POD: ResourceType<Pod> = { apiVersion: 'v1', kind: 'Pod', plural: 'pods' };

/**
 * Identifies an object or a collection. Without a namespace, it is cluster-wide; without a name, it is the collection.
 */
export type ResourceLocation = {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly subresource?: 'status' | 'eviction';
};

/**
 * Names that Kubernetes does not allow as a path segment (apimachinery 0.34, `IsValidPathSegmentName`). A program that
 * parses the path as a URL would resolve `..` to the parent.
 */
const INVALID_PATH_SEGMENT = /^\.{1,2}$|[/%]|^$/;

/**
 * Returns the path of an object or a collection (Kubernetes API concepts, "Resource URIs").
 * @throws Error if a name would change the meaning of the path
 */
export function resourcePath(type: ResourceType, location: ResourceLocation): string {
  const root = type.apiVersion.includes('/') ? '/apis' : '/api';
  const parts = [
    ...type.apiVersion.split('/'),
    ...(location.namespace === undefined ? [] : ['namespaces', location.namespace]),
    type.plural,
    ...(location.name === undefined ? [] : [location.name]),
    ...(location.subresource === undefined ? [] : [location.subresource]),
  ];
  const invalid = parts.find((part) => INVALID_PATH_SEGMENT.test(part));
  if (invalid !== undefined) {
    throw new Error(`"${invalid}" is not a valid ${type.kind} name or namespace name; no request was sent`);
  }
  return [root, ...parts.map(encodeURIComponent)].join('/');
}

/** Returns the plural resource name in an API path, such as `statefulsets`, or undefined for other paths. */
export function pluralInPath(path: string): string | undefined {
  return /^\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/[^/]+)?\/([a-z]+)(?:[/?]|$)/.exec(path)?.[1];
}

/** Used in the same way as by client-go's leader election (client-go 0.35: resourcelock/leaselock.go). */
export const LEASE: ResourceType<Lease> = {
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  plural: 'leases',
};
