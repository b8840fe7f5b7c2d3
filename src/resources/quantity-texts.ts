import type { Quantity } from '../api/types/kubernetes.ts';

type Quantities = Readonly<Record<string, Quantity>>;

/** Users may write quantities as numbers, but the schemas of Kubernetes' own objects only accept texts. */
export function quantityTexts(quantities: Quantities): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(quantities).map(([name, value]) => [name, String(value)]));
}
