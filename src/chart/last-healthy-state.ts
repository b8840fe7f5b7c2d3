/**
 * The entry in the formation ConfigMap with the last state in which all members were healthy. After an uninstall or a
 * scale-down to 0, no Pod shows what the data on the volumes needs.
 */

import * as v from 'valibot';
import { parseConfigMapEntry } from '../model/parse-config-map-entry.ts';
import type { ConfigMapData } from '../model/restore/config-map-state.ts';
import { chartSecuritySchema } from '../resources/chart-annotation.ts';
import { ChartError } from './config.ts';

export const HEALTHY_STATE_KEY = 'chart';

const stateSchema = v.object({
  format: v.literal(1, 'a newer release wrote it; install that version of the chart'),
  size: v.number(),
  version: v.string(),
  security: chartSecuritySchema,
});

export type HealthyState = Omit<v.InferOutput<typeof stateSchema>, 'format'>;

export function formatHealthyState({ size, version, security }: HealthyState): string {
  return JSON.stringify({ format: 1, size, version, security });
}

/** @throws ChartError if the entry exists and cannot be parsed */
export function readHealthyState(data: ConfigMapData | undefined): HealthyState | undefined {
  const text = data?.[HEALTHY_STATE_KEY];
  const state = text === undefined ? undefined : parseConfigMapEntry(stateSchema, text);
  if (state !== undefined && 'invalid' in state) {
    throw new ChartError(
      `the key ${HEALTHY_STATE_KEY} of the formation ConfigMap cannot be parsed: ${state.invalid}`,
    );
  }
  return state;
}
