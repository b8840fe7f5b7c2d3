/** Parses the target resource from a request path, as the API server does. */
export type RequestedResource = {
  /** Empty for the core group. */
  readonly group: string;
  readonly resource: string;
  readonly subresource: string | undefined;
  readonly namespace: string | undefined;
  /** Undefined for a collection. */
  readonly name: string | undefined;
};

const PATH =
  /^\/(?:api|apis\/(?<group>[^/]+))\/v[^/]+(?:\/namespaces\/(?<namespace>[^/]+))?\/(?<resource>[a-z]+)(?:\/(?<name>[^/]+)(?:\/(?<subresource>[a-z]+))?)?$/;

/**
 * Parses a path as described in "Resource URIs" of the Kubernetes API concepts. Resolves `..` segments, as a proxy
 * might.
 * @throws Error if the path has another form
 */
export function resourceInPath(path: string): RequestedResource {
  const { pathname } = new URL(path, 'https://kubernetes.default.svc');
  const found = PATH.exec(pathname)?.groups;
  if (found === undefined) {
    throw new Error(`${path} is not a resource path`);
  }
  const { group = '', resource = '', subresource, namespace, name } = found;
  return {
    group,
    resource,
    subresource,
    // A namespace counts as being in itself.
    namespace: resource === 'namespaces' ? name : namespace,
    name: name === undefined ? undefined : decodeURIComponent(name),
  };
}
