/** Converts between the data of the formation ConfigMap and the state machine's view of it. */

import { formatFormationRecord } from '../cluster-formation-record.ts';
import {
  type ConfigMapData,
  type Damaged,
  type FormationData,
  type Invalid,
  parseFormationData,
} from '../formation-config-map.ts';
import { type FenceRecord, formatFenceRecord, HOLD_KEY } from '../recovery-fencing-record.ts';
import { DELIVERY_KEY, formatDelivery } from '../restore-delivery-record.ts';
import {
  formatRestoreRecord,
  parseRestoreRecord,
  RESTORES_KEY,
  type RestoreRecord,
  type Transaction,
} from '../restore-progress-record.ts';
import { formatRollbackRecord, RETURN_KEY } from '../restore-rollback-record.ts';
import { formatRestoredDataLocation, RESTORE_KEY } from '../restored-data-location.ts';
import type { StateChange, StoredState } from './state-machine-types.ts';

export type AllEntries = FormationData & { readonly restores?: RestoreRecord };

/** Parses all entries, including the record of restores, which agents do not read. */
export function parseWithRestores(data: ConfigMapData): AllEntries | Damaged<AllEntries> {
  return parseFormationData<{ restores: RestoreRecord }>(data, {
    restores: [RESTORES_KEY, parseRestoreRecord],
  });
}

export function readStoredState(data: ConfigMapData): StoredState | Invalid {
  const entries = parseWithRestores(data);
  if ('invalid' in entries) {
    return { invalid: entries.invalid };
  }
  const { record: formation, restores, restore: source, dataReturn, hold } = entries;
  return { formation, restores, source, dataReturn, hold };
}

/** Returns the data after `change`. Agents of every release read the keys `restore`, `return` and `hold`. */
export function applyStateChange(data: ConfigMapData, change: StateChange): ConfigMapData {
  const { [HOLD_KEY]: _hold, [DELIVERY_KEY]: _delivery, ...rest } = data;
  const { restores, formation, source, dataReturn } = change;
  const hold = holdOf(restores.active);
  const { delivery, cutover } = restores.active ?? {};
  return {
    ...rest,
    ...(delivery && !cutover && { [DELIVERY_KEY]: formatDelivery(delivery) }),
    [RESTORES_KEY]: formatRestoreRecord(restores),
    ...(formation === undefined ? {} : { record: formatFormationRecord(formation, data['record']) }),
    ...(source === undefined ? {} : { [RESTORE_KEY]: formatRestoredDataLocation(source) }),
    ...(dataReturn === undefined ? {} : { [RETURN_KEY]: formatRollbackRecord(dataReturn) }),
    ...(hold === undefined ? {} : { [HOLD_KEY]: formatFenceRecord(hold) }),
  };
}

/** Members are fenced for exactly as long as a recovery is running and has not reached its cutover. */
function holdOf(active: Transaction | undefined): FenceRecord | undefined {
  return active?.fenced === undefined || active.from === undefined || active.cutover !== undefined
    ? undefined
    : { generation: active.from.generation, by: active.uid, members: active.fenced };
}
