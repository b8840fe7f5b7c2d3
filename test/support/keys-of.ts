/** Returns the keys of an object literal with their literal types. */
export function keysOf<T extends object>(record: T): readonly (keyof T)[] {
  return Object.keys(record) as (keyof T)[];
}
