import type { Quantity } from '../api/types/kubernetes.ts';

type Quantities = Readonly<Record<string, Quantity>>;

/** Converts quantities to strings. Users can write numbers, but the schemas of built-in objects accept only strings. */
export function stringifyQuantities(quantities: Quantities): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(quantities).map(([name, value]) => [name, String(value)]));
}
