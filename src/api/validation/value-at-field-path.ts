/**
 * Returns the value at `path`, such as `spec.size`, in an object of any shape, or undefined if the path does not exist.
 */
export function valueAt(object: unknown, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>(
      (value, name) =>
        typeof value === 'object' && value !== null && Object.hasOwn(value, name)
          ? Reflect.get(value, name)
          : undefined,
      object,
    );
}
