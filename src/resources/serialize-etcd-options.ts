import { parseQuantity } from '../api/quantity.ts';
import type { EtcdOptionsSpec } from '../api/types/etcd-options-spec.ts';
import type { Quantity } from '../api/types/kubernetes.ts';
import { OPTION_ROWS, parseEtcdOptions } from '../model/etcd-options.ts';
import type { EtcdVersion } from '../model/etcd-version.ts';
import type { Problem } from '../model/problem-reason-and-message.ts';

/**
 * Returns `spec.etcd` as the JSON that the agent reads, with one option per line, or a problem if etcd `version` cannot
 * run with these options. Equal options always produce the same text.
 */
export function etcdOptionsText(
  spec: EtcdOptionsSpec | undefined,
  version: EtcdVersion,
): string | Problem<'OptionsInvalid'> {
  const values = { ...spec, quotaBackendBytes: bytesOf(spec?.quotaBackendBytes) };
  const typed = Object.fromEntries(OPTION_ROWS.map(({ field }) => [field, values[field]]));
  const args = Object.entries(spec?.extraArgs ?? {}).toSorted(([one], [other]) => (one < other ? -1 : 1));
  const text = JSON.stringify(
    { ...typed, ...(args.length > 0 && { extraArgs: Object.fromEntries(args) }) },
    undefined,
    2,
  );
  const options = parseEtcdOptions(JSON.parse(text), version);
  return 'invalid' in options
    ? {
        reason: 'OptionsInvalid',
        message: `spec.etcd is invalid: ${options.invalid.join('; ')}. Correct these options.`,
      }
    : text;
}

/**
 * Converts a quantity to an integer number of bytes. An invalid quantity becomes `null`, which the options parser
 * rejects.
 */
function bytesOf(quantity: Quantity | undefined): number | null | undefined {
  if (quantity === undefined) {
    return undefined;
  }
  const bytes = parseQuantity(quantity);
  return bytes === undefined ? null : Math.floor(bytes);
}
