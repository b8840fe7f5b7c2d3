import { numberOf } from '../api/quantity.ts';
import type { EtcdOptionsSpec } from '../api/types/etcd-cluster.ts';
import type { Quantity } from '../api/types/kubernetes.ts';
import { parseEtcdOptions } from '../model/etcd-options.ts';
import type { EtcdVersion } from '../model/etcd-version.ts';
import type { Problem } from '../model/problem.ts';

/**
 * `spec.etcd` as the JSON that the agent reads, with one option on each line; or why etcd `version` cannot run with
 * it. Equal options always give the same text.
 */
export function etcdOptionsText(
  spec: EtcdOptionsSpec | undefined,
  version: EtcdVersion,
): string | Problem<'OptionsInvalid'> {
  const { quotaBackendBytes, extraArgs = {}, ...others } = spec ?? {};
  const args = Object.entries(extraArgs).toSorted(([one], [other]) => (one < other ? -1 : 1));
  const text = JSON.stringify(
    {
      quotaBackendBytes: bytesOf(quotaBackendBytes),
      autoCompactionMode: others.autoCompactionMode,
      autoCompactionRetention: others.autoCompactionRetention,
      corruptionChecks: others.corruptionChecks,
      snapshotCount: others.snapshotCount,
      heartbeatIntervalMs: others.heartbeatIntervalMs,
      electionTimeoutMs: others.electionTimeoutMs,
      extraArgs: args.length === 0 ? undefined : Object.fromEntries(args),
    },
    undefined,
    2,
  );
  const options = parseEtcdOptions(JSON.parse(text), version);
  return 'invalid' in options
    ? {
        reason: 'OptionsInvalid',
        message: `spec.etcd cannot be used, correct it: ${options.invalid.join('; ')}.`,
      }
    : text;
}

/** Whole bytes. An invalid quantity becomes `null`, which the parser of the options refuses. */
function bytesOf(quantity: Quantity | undefined): number | null | undefined {
  if (quantity === undefined) {
    return undefined;
  }
  const bytes = numberOf(quantity);
  return bytes === undefined ? null : Math.floor(bytes);
}
