/** A kind of object and where the API server keeps it. */
export type ResourceType = {
  /** `v1` for the core group, otherwise group and version, such as `apps/v1`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** The name in the path, such as `statefulsets`. */
  readonly plural: string;
};

export const POD: ResourceType = { apiVersion: 'v1', kind: 'Pod', plural: 'pods' };

/** Which object or collection; without a namespace it is cluster-wide, without a name the collection. */
export type ResourcePlace = {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly subresource?: 'status' | 'eviction';
};

/**
 * Names that Kubernetes does not allow, since they are part of a path (apimachinery 0.34, `IsValidPathSegmentName`).
 * Programs that read the path as a URL would follow two dots upwards.
 */
const NO_PART_OF_A_PATH = /^\.{1,2}$|[/%]|^$/;

/**
 * The path of an object or a collection (Kubernetes API concepts, "Resource URIs").
 *
 * @throws Error for a name that would lead elsewhere
 */
export function resourcePath(type: ResourceType, place: ResourcePlace): string {
  const root = type.apiVersion.includes('/') ? '/apis' : '/api';
  const parts = [
    ...type.apiVersion.split('/'),
    ...(place.namespace === undefined ? [] : ['namespaces', place.namespace]),
    type.plural,
    ...(place.name === undefined ? [] : [place.name]),
    ...(place.subresource === undefined ? [] : [place.subresource]),
  ];
  const astray = parts.find((part) => NO_PART_OF_A_PATH.test(part));
  if (astray !== undefined) {
    throw new Error(`"${astray}" is no name of a ${type.kind}, or of a namespace: nothing is asked about it`);
  }
  return [root, ...parts.map(encodeURIComponent)].join('/');
}

/** The plural in such a path, such as `statefulsets`; undefined for other paths. */
export function pluralInPath(path: string): string | undefined {
  return /^\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/[^/]+)?\/([a-z]+)(?:[/?]|$)/.exec(path)?.[1];
}

/** Used as client-go's leader election uses it (client-go 0.35: resourcelock/leaselock.go). */
export const LEASE: ResourceType = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', plural: 'leases' };
