/** Converts between object names and bucket keys. A key is the name prefixed with the configured path. */
export type PrefixedNames = {
  readonly keyOf: (name: string) => string;
  readonly nameOf: (key: string) => string;
};

export function prefixedNames(path: string): PrefixedNames {
  const trimmed = path.replace(/^\/+|\/+$/g, '');
  const prefix = trimmed === '' ? '' : `${trimmed}/`;
  return { keyOf: (name) => `${prefix}${name}`, nameOf: (key) => key.slice(prefix.length) };
}
