/** Converts Kubernetes quantities to numbers, in TypeScript and in CEL. Kubernetes 1.25 has no CEL quantity library. */

import type { Quantity } from './types/kubernetes.ts';
import { celString } from './validation/cel.ts';

/** The multiplier of each quantity suffix, as in apimachinery's `resource.Quantity`. */
const FACTORS: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  '': 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

const AMOUNT = /^[-+]?[0-9.]+([eE][-+]?[0-9]+)?/;
const SUFFIX = /[a-zA-Z]*$/;

/** The schema pattern for a quantity. It is stricter than apimachinery only about exponents. */
export const QUANTITY_PATTERN =
  '^[-+]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$';

/** Returns the numeric value of `quantity`, such as 1024 for `1Ki`, or undefined if the quantity is invalid. */
export function parseQuantity(quantity: Quantity): number | undefined {
  if (typeof quantity === 'number') {
    return quantity;
  }
  if (!new RegExp(QUANTITY_PATTERN).test(quantity)) {
    return undefined;
  }
  const factor = FACTORS[SUFFIX.exec(quantity)?.[0] ?? ''];
  return factor === undefined ? undefined : Number(AMOUNT.exec(quantity)?.[0]) * factor;
}

/** Returns a CEL expression for the numeric value of the quantity at `path`, as a double. */
export function celQuantity(path: string): string {
  const factors = Object.entries(FACTORS).map(
    ([suffix, factor]) => `${celString(suffix)}: ${celDouble(factor)}`,
  );
  const amount = `double(${path}.find(${celString(AMOUNT.source)}))`;
  const factor = `{${factors.join(', ')}}[${path}.find(${celString(SUFFIX.source)})]`;
  return `(type(${path}) == int ? double(${path}) : ${amount} * ${factor})`;
}

/** Formats a number as a CEL double literal. */
export function celDouble(value: number): string {
  const digits = String(value);
  return /^-?[0-9]+$/.test(digits) ? `${digits}.0` : digits.replace('e+', 'e');
}
